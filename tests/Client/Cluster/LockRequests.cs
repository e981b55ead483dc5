using System.Collections.Concurrent;
using System.Diagnostics;

namespace AdvoCache.Tests.Client.Cluster;

/// <summary>The locks that the calls of a test ask for from now on, by their traces.</summary>
internal sealed class LockRequests : IDisposable
{
    private readonly Activity _test = new("test");
    private readonly ConcurrentQueue<Activity> _all = [];
    private readonly ActivityListener _listener;

    internal LockRequests()
    {
        _test.Start();
        _listener = new()
        {
            ShouldListenTo = static source => source.Name == "AdvoCache.Client",
            Sample = (ref _) => IsOwn(Activity.Current) ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStarted = _all.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    internal IEnumerable<Activity> Begun => _all.Where(activity => IsOwn(activity) && activity.OperationName == "lock");

    public void Dispose()
    {
        _listener.Dispose();
        _test.Dispose();
    }

    private bool IsOwn(Activity? activity) => activity?.TraceId == _test.TraceId;
}
