namespace AdvoCache.Bench.Report;

/// <summary>How certain a figure is, judged by drawing the rounds anew (the percentile bootstrap: Efron, 1979). It takes rounds to be independent, and knows nothing of how runs differ.</summary>
internal static class Bootstrap
{
    /// <summary>Of fewer, not even the smallest and the largest have the median between them 19 times in 20.</summary>
    private const int MinRounds = 6;
    private const int Draws = 2000;
    private const int DrawsInTail = Draws / 40;

    /// <summary>The 95 % confidence interval of a figure that is made of medians; null: the rounds are too few.</summary>
    internal static (double Low, double High)? Interval<TRound>(TRound[] rounds, Func<TRound[], double> figure)
    {
        if (rounds.Length < MinRounds)
            return null;
        var random = new Random(1);
        double[] drawn = [.. Enumerable.Range(0, Draws).Select(_ => figure(random.GetItems(rounds, rounds.Length))).Order()];
        return (drawn[DrawsInTail], drawn[^(DrawsInTail + 1)]);
    }
}
