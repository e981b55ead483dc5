using System.Numerics;
using System.Runtime.CompilerServices;

namespace AdvoCache.Log;

/// <summary>Some of the first 1,024 processors, a bit for each: cpu_set_t of CPU_SET(3). Other numbers are in no set.</summary>
[InlineArray(Words)]
internal struct ProcessorSet
{
    internal const int Bytes = Words * sizeof(ulong);

    private const int Words = 16;
    private const int WordBits = 64;

    private ulong _word;

    internal readonly int Count
    {
        get
        {
            var count = 0;
            foreach (var word in this)
                count += BitOperations.PopCount(word);
            return count;
        }
    }

    internal readonly ProcessorSet Without(int processor)
    {
        var others = this;
        if ((uint)processor < Words * WordBits)
            others[processor / WordBits] &= ~(1UL << (processor % WordBits));
        return others;
    }
}
