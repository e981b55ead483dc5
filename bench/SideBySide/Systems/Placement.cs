namespace AdvoCache.Bench.Systems;

/// <summary>Which node the clients of a cluster connect to.</summary>
internal enum Placement
{
    Leader,
    Follower,

    /// <summary>All in turn, the leader first: a lone client is there whichever node was elected.</summary>
    Spread,
}
