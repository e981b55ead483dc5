using System.Globalization;
using System.Text;
using AdvoCache.Bench.Works;

namespace AdvoCache.Bench.Report;

/// <summary>What is asked of AdvoCache, as ratios to others in the same run, and what was reached: by the medians, which decide, and how certain that is.</summary>
internal static class TargetsTable
{
    private const string Leader = "advocache 3";
    private const string Follower = "advocache 3 follower";
    private const string Disk = "advocache 3 disk";
    private const string HalfLoad = "set 64x1 100 B at half load";

    internal static string Of(Results results)
    {
        var text = new StringBuilder("## Targets\n\n| what | asked | reached | | 95 % interval | single rounds | of them met |\n|---|---|---|---|---|---|---|\n");
        var empty = text.Length;
        Rate("set 64x1 100 B", Leader, "echo", 0.75);
        Rate("set 64x1 100 B", Leader, "redis WAIT 1", 1.0);
        Rate("set 64x1 100 B", Leader, "etcd", 4);
        Rate("set 64x1 100 B", Leader, "nats kv", 4);
        Rate("set 64x32 100 B", Leader, "nats kv", 3);
        Rate("set 64x32 100 B", Leader, "echo", 0.2);
        P50("set 1x1 100 B", Leader, "redis WAIT 1", 1.5);
        P50("set 1x1 100 B", Leader, "etcd", 0.5);
        Rate("get 64x1 100 B", Leader, "echo", 0.9);
        Rate("get 64x1 100 B", Follower, "echo", 0.6);
        Rate("get 64x1 100 B, fresh", Leader, "etcd", 5);
        Rate("get 64x32 100 B", Leader, "echo", 0.5);
        Rate("fan-out to 100, depth 1", Leader, "redis", 1.5);
        Rate("fan-out to 100, depth 32", Leader, "redis", 1.5);
        P99("fan-out to 100, 50 writes/s", Leader, "redis", 1.0);
        P99("fan-out to 100, 50 writes/s, interleaved", Leader, "redis", 1.0);
        P99("fan-out to 100, 50 writes/s, alone", Leader, "redis", 1.0);
        Compare($"{HalfLoad}: p99 to its p50", HalfLoad, Leader, Leader, static (own, _) => own.P99 / own.P50, 10, atMost: true);
        Rate("set 64x1 100 B", Disk, Leader, 0.25);
        Rate("set 64x32 100 B", Disk, Leader, 0.6);
        Own("memory, 1 million entries, to redis", results.Figure("memory", Leader) / results.Figure("memory", "redis"), 1.3, atMost: true);
        Own("p99 of 64 writers while a sheet of 10,000 is opened, to without", results.Figure("open, p99 with", Leader) / results.Figure("open, p99 without", Leader), 1.5, atMost: true);
        Own("bytes allocated a replicated set, leader", results.Figure("garbage, set", Leader), 400, atMost: true);
        Own("bytes allocated a delivered broadcast", results.Figure("garbage, delivery", Leader), 16, atMost: true);
        return text.Length == empty ? "" : text.ToString();

        void Rate(string work, string target, string peer, double asked)
            => Compare($"{work}: {target} to {peer}", work, target, peer, static (own, other) => own.PerSecond / other.PerSecond, asked, atMost: false);

        void P50(string work, string target, string peer, double asked)
            => Compare($"{work}, p50: {target} to {peer}", work, target, peer, static (own, other) => own.P50 / other.P50, asked, atMost: true);

        void P99(string work, string target, string peer, double asked)
            => Compare($"{work}, p99: {target} to {peer}", work, target, peer, static (own, other) => own.P99 / other.P99, asked, atMost: true);

        void Compare(string what, string work, string target, string peer, Func<Sample, Sample, double> ratio, double asked, bool atMost)
        {
            (Sample Own, Sample Other)[] rounds = [.. results.Rounds(work, target).Zip(results.Rounds(work, peer))];
            if (rounds.Sum(static round => round.Own.Failures + round.Other.Failures) is > 0 and var refused)
                text.Append(CultureInfo.InvariantCulture, $"| {what} | | {refused} refused | **no** | | | |\n");
            else if (rounds.Length > 0)
                Own(what, OfMedians(rounds), asked, atMost, [.. rounds.Select(round => ratio(round.Own, round.Other))], Bootstrap.Interval(rounds, OfMedians));

            double OfMedians((Sample Own, Sample Other)[] some)
                => ratio(Sample.Median([.. some.Select(static round => round.Own)]), Sample.Median([.. some.Select(static round => round.Other)]));
        }

        void Own(string what, double? reached, double asked, bool atMost, double[]? rounds = null, (double Low, double High)? interval = null)
        {
            if (reached is not { } figure)
                return;
            text.Append(CultureInfo.InvariantCulture, $"| {what} | {(atMost ? "at most" : "at least")} {asked} | {figure:F2} | {(Meets(figure) ? "yes" : "**no**")} |");
            text.Append(interval is var (low, high) ? string.Create(CultureInfo.InvariantCulture, $" {low:F2} to {high:F2} |") : " |");
            if (rounds is null)
                text.Append(" | |\n");
            else
                text.Append(CultureInfo.InvariantCulture, $" {rounds.Min():F2} to {rounds.Max():F2} | {rounds.Count(Meets)} of {rounds.Length} |\n");

            bool Meets(double ratio) => atMost ? ratio <= asked : ratio >= asked;
        }
    }
}
