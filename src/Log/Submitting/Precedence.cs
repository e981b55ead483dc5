namespace AdvoCache.Log;

/// <summary>Where a command goes among those that wait at this node (docs/adr/0102). The default: behind all of them.</summary>
/// <param name="IsSparse">It is short and came with little else, so it may overtake what others have sent in bulk.</param>
/// <param name="Behind">What its session submitted last, if anything. That is never overtaken.</param>
public readonly record struct Precedence(bool IsSparse, Submission? Behind);
