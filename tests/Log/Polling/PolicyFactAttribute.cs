namespace AdvoCache.Tests.Log.Polling;

[AttributeUsage(AttributeTargets.Method)]
internal sealed class PolicyFactAttribute : FactAttribute
{
    public PolicyFactAttribute()
        => Skip = OperatingSystem.IsLinux() && ScheduledThread.OwnPolicy == ScheduledThread.Ordinary ? null : "It needs Linux's ordinary scheduling policy.";
}
