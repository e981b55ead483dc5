namespace AdvoCache.Cli.Shell;

/// <summary>What a word that is being typed could become.</summary>
/// <param name="From">Where the word begins in the line.</param>
/// <param name="Words">What it could be, in order, as it would be typed.</param>
internal readonly record struct Candidates(int From, IReadOnlyList<string> Words)
{
    /// <summary>What all of them begin with, in whole characters.</summary>
    public string CommonPrefix => Words.Count == 0 ? "" : Words.Aggregate(CommonTo);

    private static string CommonTo(string one, string other)
    {
        var length = one.AsSpan().CommonPrefixLength(other);
        return one[..(length > 0 && char.IsHighSurrogate(one[length - 1]) ? length - 1 : length)];
    }
}
