using System.Text;
using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// Takes the digests of slices beside the running node, which stands still only to lend them, and reports them (docs/adr/0075). To be used under the store's gate.
/// Invariant: no more than <see cref="MaxUnderWay"/> copies are kept, and the operator is told of each comparison that is left out.
/// </summary>
/// <param name="self">This node's name.</param>
/// <param name="gate">The store's.</param>
/// <param name="submit">Puts a report into the log; no reply: that has failed.</param>
/// <param name="time">For the pause before another attempt.</param>
/// <param name="logger">Hears what is left out.</param>
/// <param name="stopping">Ends what is under way.</param>
internal sealed class SliceHasher(string self, FairLock gate, Func<ReportDigest, Task<Reply?>> submit, TimeProvider time, ILogger logger, CancellationToken stopping)
{
    /// <summary>The leader orders the next when it is through itself; a slower node would always miss the slice behind a large one if it took only one at a time.</summary>
    private const int MaxUnderWay = 2;

    private static readonly TimeSpan ReportAgainAfter = TimeSpan.FromMilliseconds(100);

    private readonly List<Task> _underWay = [];

    /// <summary>Completes when all that was begun is in the log or given up.</summary>
    internal Task Idle => Task.WhenAll(_underWay);

    /// <param name="entry">Names the comparison.</param>
    /// <param name="slice">Of the state as it is now; lent before this returns.</param>
    internal void Begin(long entry, StateSlice slice)
    {
        _underWay.RemoveAll(static reporting => reporting.IsCompleted);
        if (_underWay.Count < MaxUnderWay)
            _underWay.Add(ReportAsync(entry, slice));
        else
            logger.ComparisonLeftOut(entry, "it is not through with earlier ones");
    }

    private async Task ReportAsync(long entry, StateSlice slice)
    {
        try
        {
            var report = new ReportDigest(entry, Encoding.UTF8.GetBytes(self), StateSlice.Form, Convert.FromHexString(await HashAsync(slice)));
            // Without its report this node does not judge itself, and the slice may not come again for hours.
            while (await submit(report).WaitAsync(stopping) is null)
                await Task.Delay(ReportAgainAfter, time, stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // This node stops.
        }
        catch (Exception failure)
        {
            // Such as no memory for the copy, or no thread. The state is none the worse for it.
            logger.ComparisonLeftOut(entry, failure.Message);
        }
    }

    private async Task<string> HashAsync(StateSlice slice)
    {
        using var copy = new StateCopy(slice, new NativeBlocks());
        var courtesy = new Courtesy();
        // Not in the pool, where others would wait for it.
        return await Task.Factory.StartNew(Hash, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        string Hash()
        {
            copy.Complete(gate.PassThrough, BetweenBlocks);
            return StateDigest.Of(copy, BetweenBlocks);
        }

        void BetweenBlocks()
        {
            stopping.ThrowIfCancellationRequested();
            courtesy.GiveWay();
        }
    }
}
