namespace AdvoCache.Tests.Log.Polling;

[AttributeUsage(AttributeTargets.Method)]
internal sealed class ProcessorsFactAttribute : FactAttribute
{
    public ProcessorsFactAttribute() => Skip = OperatingSystem.IsLinux() && Affinity.OfProcess.Count > 1 ? null : "It needs Linux and several processors.";
}
