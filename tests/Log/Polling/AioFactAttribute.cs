using System.Runtime.InteropServices;

namespace AdvoCache.Tests.Log.Polling;

/// <summary>By the platform, not by whether it works: it would hide that it has ceased to.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class AioFactAttribute : FactAttribute
{
    public AioFactAttribute()
        => Skip = RuntimeInformation.ProcessArchitecture == Architecture.X64 && File.Exists("/proc/sys/fs/aio-max-nr") ? null : "This system has no io_submit.";
}
