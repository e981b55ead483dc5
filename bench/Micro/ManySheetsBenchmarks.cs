using AdvoCache.Core;
using AdvoCache.Log;
using BenchmarkDotNet.Attributes;

namespace AdvoCache.Bench.Micro;

/// <summary>What a snapshot costs for each sheet, however little that holds.</summary>
[MemoryDiagnoser]
public class ManySheetsBenchmarks
{
    private const int Sheets = 10_000;

    private readonly FilledStore _filled = new(keyCount: 1);

    [Params(1, 100)]
    public int KeysEach { get; set; }

    [GlobalSetup]
    public void Fill()
    {
        for (var sheet = 0; sheet < Sheets; sheet++)
        {
            var client = new SessionId(FilledStore.Run, 3 + (ulong)sheet);
            _filled.Open(client, Samples.Key(sheet), KeysEach);
            for (var key = 0; key < KeysEach; key++)
                _filled.Apply(new Set(Samples.Key(key), FilledStore.Value, FilledStore.TtlMs), client);
        }
    }

    /// <summary>For so long the applier stands still.</summary>
    [Benchmark]
    public LogIndex TakeCopy()
    {
        using var copy = new StateCopy(_filled.Store, new NativeBlocks());
        return copy.Index;
    }
}
