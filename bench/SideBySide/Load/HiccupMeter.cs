using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AdvoCache.Bench.Load;

/// <summary>
/// Tells whether a processor, or this process, stood still: a thread on each processor does nothing but sleep, and notes how late it wakes (as Gil Tene's jHiccup does).
/// It sleeps long, so as not to disturb. A standstill looks up to one sleep shorter than it was.
/// </summary>
internal sealed partial class HiccupMeter : IDisposable
{
    internal static readonly TimeSpan Sleep = TimeSpan.FromMilliseconds(50);

    private const int MaskBits = 64;

    private readonly ManualResetEvent _isOver = new(false);
    private readonly Task<TimeSpan>[] _sleepers;

    internal HiccupMeter()
    {
        using var process = Process.GetCurrentProcess();
        var allowed = OperatingSystem.IsLinux() ? (long)process.ProcessorAffinity : throw new PlatformNotSupportedException();
        _sleepers = [.. Enumerable.Range(0, MaskBits).Select(static processor => 1L << processor).Where(mask => (allowed & mask) != 0).Select(Start)];
    }

    /// <summary>Ends the measurement, and answers the longest that a thread was late.</summary>
    internal TimeSpan Stop()
    {
        _isOver.Set();
        return _sleepers.Max(static sleeper => sleeper.Result);
    }

    public void Dispose()
    {
        Stop();
        _isOver.Dispose();
    }

    private Task<TimeSpan> Start(long mask) => Task.Factory.StartNew(() => SleepOn(mask), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private TimeSpan SleepOn(long mask)
    {
        if (SetAffinity(0, sizeof(long), in mask) != 0)
            throw new IOException($"sched_setaffinity: {Marshal.GetLastPInvokeErrorMessage()}");
        var longest = TimeSpan.Zero;
        for (var (isOver, last) = (false, Stopwatch.GetTimestamp()); !isOver;)
        {
            isOver = _isOver.WaitOne(Sleep);
            var now = Stopwatch.GetTimestamp();
            var late = Stopwatch.GetElapsedTime(last, now) - Sleep;
            (longest, last) = (late > longest ? late : longest, now);
        }
        return longest;
    }

    [LibraryImport("libc", EntryPoint = "sched_setaffinity", SetLastError = true)]
    private static partial int SetAffinity(int thread, nuint bytes, in long mask);
}
