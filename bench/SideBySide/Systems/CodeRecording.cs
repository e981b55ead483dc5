namespace AdvoCache.Bench.Systems;

/// <summary>Has the .NET runtime count what runs, and write it when the process ends.</summary>
internal static class CodeRecording
{
    internal static void AddTo(Dictionary<string, string> environment, string file)
    {
        environment["DOTNET_WritePGOData"] = "1";
        environment["DOTNET_PGODataPath"] = file;
        // Code that is compiled once more is no longer counted, and what came compiled never is.
        environment["DOTNET_TC_CallCounting"] = "0";
        environment["DOTNET_TC_OnStackReplacement"] = "0";
        environment["DOTNET_ReadyToRun"] = "0";
        environment["DOTNET_TieredPGO_InstrumentOnlyHotCode"] = "0";
        // Nor are methods without a branch, which the compiler would then take for cold.
        environment["DOTNET_JitMinimalJitProfiling"] = "0";
    }
}
