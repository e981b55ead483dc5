using AdvoCache.Bench.Load;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>The writer and the subscribers of one fan-out at one target. There are figures only if every subscriber heard every change.</summary>
internal sealed class FanOutRun(FanOutWork work, Target target) : IDisposable
{
    private const int Keys = 1_000;

    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(10);

    private readonly RelayLoad _toWriter = new();
    private readonly RelayLoad _toHearers = new();
    private readonly LoadRun _writing = new();
    private readonly LoadRun _hearing = new(firstNumber: 1);

    internal void Open()
    {
        var number = Meter.NextRun;
        _writing.Open(client => target.FanOutClient(number, client, _toWriter));
        for (var i = 0; i < work.Subscribers; i++)
            _hearing.Open(client => target.FanOutClient(number, client, _toHearers));
        // Whoever subscribes without an answer does so now.
        _hearing.Run(_toHearers, TimeSpan.FromMilliseconds(300));
    }

    /// <summary>The subscribers are served on the calling thread.</summary>
    /// <param name="meter">For how long.</param>
    /// <param name="pace">Of the writes; none: a closed loop.</param>
    internal Sample Measure(Meter meter, Pace? pace)
    {
        var hearers = new FanOutHearers(work.Subscribers);
        var writer = new FanOutWriter(_writing, hearers, new(work.ValueBytes), Keys, work.Depth, pace);
        (_toWriter.To, _toHearers.To) = (writer, hearers);
        var writes = Task.Factory.StartNew(writer.Write, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Sample sample;
        try
        {
            sample = meter.Measure(work.Name, target, _hearing, hearers, hearers.Deliveries);
        }
        finally
        {
            writer.End();
        }
        _hearing.Run(hearers, DrainLimit, () => writes.IsCompleted && hearers.HaveHeard(writer.Written));
        return writes.Wait(TimeSpan.Zero) && hearers.HaveHeard(writer.Written)
            ? sample
            : throw new IOException($"{target.Name}: not every subscriber heard every change.");
    }

    public void Dispose()
    {
        _hearing.Dispose();
        _writing.Dispose();
    }
}
