using System.Text;
using AdvoCache.Wire;

namespace AdvoCache.Tests.Wire;

/// <summary>
/// Our own check of JSON accepts exactly what System.Text.Json does. A value goes into broadcasts as it came, so one that is wrongly
/// accepted would break every other client of the sheet.
/// </summary>
public class JsonSyntaxTests
{
    private const string AllKinds = """ {"value" : [ -10.25e+3,0,true,false,null,"",{},[],{"a\n":"\"\\\/\b\f\r\t\u09aF","a name that is long":[[1E-2]]} ] , "key":"k"} """;

    private readonly Request _request = new();

    [Theory]
    [InlineData("0|1|-|+|.|e|E")]
    [InlineData("{|}|[|]|,|:|\"a\"|1| ")]
    public void Every_value_of_up_to_five_pieces(string pieces)
    {
        IEnumerable<string> values = [""];
        for (var length = 1; length <= 5; length++)
        {
            values = [.. from value in values from piece in pieces.Split('|') select value + piece];
            foreach (var value in values) AssertAgrees(Encoding.UTF8.GetBytes($$"""{"value":{{value}}}"""));
        }
    }

    [Fact]
    public void Every_slip_of_one_byte()
    {
        var whole = Encoding.UTF8.GetBytes(AllKinds);
        Assert.Equal(ParseOutcome.Ok, _request.Parse(whole));
        for (var at = 0; at < whole.Length; at++)
        {
            AssertAgrees(whole[..at]);
            AssertAgrees([.. whole[..at], .. whole[(at + 1)..]]);
            for (var stray = 0; stray <= sbyte.MaxValue; stray++)
            {
                AssertAgrees([.. whole[..at], (byte)stray, .. whole[at..]]);
                AssertAgrees([.. whole[..at], (byte)stray, .. whole[(at + 1)..]]);
            }
        }
    }

    /// <summary>The first bytes of a string, those further on and those at the end of a message are each searched in another way.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(40)]
    public void Every_character_at_every_place_of_a_string(int behind)
    {
        var characters = Enumerable.Range(0, sbyte.MaxValue + 1).Select(code => $"{(char)code}").Concat(["é", "😀", "\\\"", "\\\\", "\\u0041"]);
        foreach (var character in characters)
        {
            for (var before = 0; before <= 40; before++)
                AssertAgrees(Encoding.UTF8.GetBytes($$"""{"value":"{{new string('x', before)}}{{character}}{{new string('x', behind)}}"}"""));
        }
    }

    /// <summary>.NET gives a thread 1.5 MiB or more.</summary>
    [Theory]
    [InlineData("[", "]")]
    [InlineData("{\"a\":", "}")]
    public void The_deepest_value_needs_less_than_a_mebibyte_of_stack(string opening, string closing)
    {
        var value = string.Concat([.. Enumerable.Repeat(opening, Request.MaxDepth - 1), "1", .. Enumerable.Repeat(closing, Request.MaxDepth - 1)]);
        var outcomes = new List<ParseOutcome>();
        var thread = new Thread(() => outcomes.AddRange(Parse(value), Parse(opening + value + closing)), maxStackSize: 1024 * 1024);
        thread.Start();
        thread.Join();
        Assert.Equal([ParseOutcome.Ok, ParseOutcome.InvalidJson], outcomes);

        ParseOutcome Parse(string json) => _request.Parse(Encoding.UTF8.GetBytes($$"""{"value":{{json}}}"""));
    }

    private void AssertAgrees(byte[] message)
    {
        var expected = RequestOracle.Read(message);
        var found = new RequestOracle(_request.Parse(message) != ParseOutcome.InvalidJson, _request.Key.Text(), _request.Value.Text());
        if (found != expected) Assert.Fail($"{found} for {Encoding.UTF8.GetString(message)} ({Convert.ToHexString(message)}), expected {expected}");
    }
}
