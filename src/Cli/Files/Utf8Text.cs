using System.Text;
using AdvoCache.Cli.Output;

namespace AdvoCache.Cli.Files;

/// <summary>Input that has to be UTF-8. What is not would else be stored with other characters in its place.</summary>
internal static class Utf8Text
{
    public static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>With it a reader passes over a byte order mark. One that detects the mark goes on with a lenient encoding of its own.</summary>
    public static readonly UTF8Encoding StrictBehindMark = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>What a reader with the strict encoding reads.</summary>
    /// <exception cref="CommandException">It is something else.</exception>
    public static async Task<T> ReadAsync<T>(Task<T> reading)
    {
        try
        {
            return await reading;
        }
        catch (DecoderFallbackException broken)
        {
            throw new CommandException(ExitCode.Usage, "usage", "the input is no UTF-8 text", broken);
        }
    }
}
