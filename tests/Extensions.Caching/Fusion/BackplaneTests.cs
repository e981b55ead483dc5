using System.Collections.Concurrent;
using AdvoCache.Client;
using AdvoCache.Extensions.FusionCache;
using AdvoCache.Tests.Extensions.Caching.Nodes;
using AdvoCache.Tests.Support;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace AdvoCache.Tests.Extensions.Caching.Fusion;

public sealed class BackplaneTests
{
    /// <summary>One's own message lies over the sheet until it is answered, and what comes meanwhile on the same key of the sheet is never seen.</summary>
    [Fact]
    public async Task A_message_that_meets_an_own_one_on_its_way_is_heard()
    {
        var sheet = NodeFixture.NewName();
        await using var node = await RelayedNode.StartAsync();
        await using var one = await AdvoCacheClient.ConnectAsync(NodeFixture.OptionsFor(node.Direct, sheet));
        await using var held = await AdvoCacheClient.ConnectAsync(NodeFixture.OptionsFor(node.Relayed, sheet));
        var (others, mine) = (Subscribe(one, "one", []), Subscribe(held, "held:up", out var heard));
        node.Relay.HoldUp();
        await others.PublishAsync(BackplaneMessage.CreateForEntryRemove("one", "k:1", 1), new FusionCacheEntryOptions());
        var publishing = mine.PublishAsync(BackplaneMessage.CreateForEntrySet("held:up", "k:1", 2), new FusionCacheEntryOptions());
        node.Relay.LetGo();
        await publishing;

        await Eventually.Until("it is heard", () => !heard.IsEmpty);
        var message = Assert.Single(heard);
        Assert.Equal(("one", "k:1", 1L, BackplaneMessageAction.EntryRemove), (message.SourceId, message.CacheKey, message.Timestamp, message.Action));
    }

    [Fact]
    public async Task The_last_that_is_heard_of_a_tag_is_its_latest_removal()
    {
        const string Tag = FusionCacheInternalStrings.DefaultTagCacheKeyPrefix + "t";
        await using var node = await RelayedNode.StartAsync();
        await using var client = await AdvoCacheClient.ConnectAsync(NodeFixture.OptionsFor(node.Direct, NodeFixture.NewName()));
        var (mine, others) = (Subscribe(client, "mine", out var heard), Subscribe(client, "others", []));

        await Publish(others, "others", Tag, 2);
        await Eventually.Until("it is heard", () => !heard.IsEmpty);
        // Made before the other was heard, which has taken its place then.
        await Publish(mine, "mine", Tag, 4);
        await Publish(others, "others", Tag, 3);
        await Publish(others, "others", "no tag", 1);

        await Eventually.Until("the last is heard", () => heard.Last().CacheKey == "no tag");
        Assert.Equal([2, 4, 1], heard.Where(static message => message.SourceId != "mine").Select(static message => message.Timestamp));
    }

    [Fact]
    public async Task Who_unsubscribes_waits_for_the_messages_on_their_way()
    {
        await using var node = await RelayedNode.StartAsync();
        await using var client = await AdvoCacheClient.ConnectAsync(NodeFixture.OptionsFor(node.Relayed, NodeFixture.NewName()));
        var backplane = Subscribe(client, "one", []);
        node.Relay.HoldUp();
        var publishing = Publish(backplane, "one", "k", 1);

        var leaving = backplane.UnsubscribeAsync().AsTask();

        Assert.False(leaving.IsCompleted);
        node.Relay.LetGo();
        await Task.WhenAll(leaving, publishing);
    }

    [Fact]
    public async Task What_is_no_message_is_not_heard()
    {
        var sheet = NodeFixture.NewName();
        await using var node = await RelayedNode.StartAsync();
        await using var client = await AdvoCacheClient.ConnectAsync(NodeFixture.OptionsFor(node.Direct, sheet));
        var backplane = Subscribe(client, "one", out var heard);
        foreach (var json in new[] { "null", "[]", "{}", "\"x\"", "{\"source\":1}", "{\"source\":\"other\",\"timestamp\":1,\"action\":1}", "{\"source\":\"\",\"timestamp\":1,\"action\":300}" })
            await client.SetRawAsync("fusion:channel:message:another:k", System.Text.Encoding.UTF8.GetBytes(json));
        await client.SetRawAsync("fusion:channel:message:", "{\"source\":\"\",\"timestamp\":1,\"action\":1}"u8.ToArray());
        await client.SetRawAsync("fusion:channel:message:another:k", "{\"source\":\"another\",\"timestamp\":1,\"action\":1}"u8.ToArray());

        await Eventually.Until("the last is heard", () => !heard.IsEmpty);
        Assert.Equal("k", Assert.Single(heard).CacheKey);
        backplane.Unsubscribe();
        backplane.Unsubscribe();
        await Assert.ThrowsAsync<InvalidOperationException>(() => backplane.PublishAsync(BackplaneMessage.CreateForEntrySet("one", "k", 2), new FusionCacheEntryOptions()).AsTask());
    }

    private static Task Publish(AdvoCacheBackplane backplane, string source, string key, long timestamp)
        => backplane.PublishAsync(BackplaneMessage.CreateForEntrySet(source, key, timestamp), new FusionCacheEntryOptions()).AsTask();

    private static AdvoCacheBackplane Subscribe(AdvoCacheClient client, string id, out ConcurrentQueue<BackplaneMessage> heard) => Subscribe(client, id, heard = []);

    private static AdvoCacheBackplane Subscribe(AdvoCacheClient client, string id, ConcurrentQueue<BackplaneMessage> heard)
    {
        var backplane = new AdvoCacheBackplane(client);
        backplane.Subscribe(new("cache", id, "channel", static _ => { }, heard.Enqueue, static _ => default, message =>
        {
            heard.Enqueue(message);
            return default;
        }));
        return backplane;
    }
}
