using System.Runtime.CompilerServices;
using static AdvoCache.Wire.JsonSyntax;

namespace AdvoCache.Wire;

/// <summary>
/// Goes through the members of a JSON object, or the elements of an array.
/// Invariant: each name and value that it gives is well-formed; whether the whole is, <see cref="End"/> says afterwards.
/// </summary>
internal ref struct JsonItems
{
    private readonly ReadOnlySpan<byte> _json;
    private readonly int _maxItemDepth;
    private readonly byte _closer;

    /// <summary>Where the next item begins; <see cref="Broken"/> when none does.</summary>
    private int _next;
    private int _nameStart;
    private int _nameEnd;
    private int _valueStart;
    private int _valueEnd;

    /// <param name="json">Any bytes.</param>
    /// <param name="at">Where they have an opening brace or bracket.</param>
    /// <param name="maxDepth">How many objects and arrays may be in each other, this one included. Each takes a frame of the stack.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal JsonItems(ReadOnlySpan<byte> json, int at, int maxDepth)
    {
        _json = json;
        _maxItemDepth = maxDepth - 1;
        _closer = json[at] == '{' ? (byte)'}' : (byte)']';
        at = SkipSpace(json, at + 1);
        (_next, End) = Peek(json, at) == _closer ? (Broken, at + 1) : (at, Broken);
    }

    /// <summary>Of a member: as sent, between its quotes.</summary>
    internal readonly ReadOnlySpan<byte> Name => _json[(_nameStart + 1)..(_nameEnd - 1)];

    /// <summary>Where the value lies, without white space around it.</summary>
    internal readonly Range Value => _valueStart.._valueEnd;

    /// <summary>The position behind the closing brace or bracket; <see cref="Broken"/> unless it has come there.</summary>
    internal int End { get; private set; }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal bool MoveNext()
    {
        var at = _next;
        if (at == Broken) return false;
        if (_closer == '}')
        {
            _nameStart = at;
            _nameEnd = SkipString(_json, at);
            at = SkipSpace(_json, _nameEnd);
            at = Peek(_json, at) == ':' ? SkipSpace(_json, at + 1) : Broken;
        }
        _valueStart = at;
        _valueEnd = SkipValue(_json, at, _maxItemDepth);
        at = SkipSpace(_json, _valueEnd);
        var behind = Peek(_json, at);
        _next = behind == ',' ? SkipSpace(_json, at + 1) : Broken;
        if (behind == _closer) End = at + 1;
        return _valueEnd != Broken;
    }
}
