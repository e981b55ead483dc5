using System.Text;
using AdvoCache.Host.Passwords;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Host.Passwords;

/// <summary>Two nodes that share a set have told each other all that they know.</summary>
public sealed class PasswordWorkersTests : IDisposable
{
    private const int LeastCost = 4;
    private static readonly Secret ClusterSecret = Secret.Of("the secret of the tests");

    private readonly GossipSet _gossip = new();
    private readonly List<PasswordWorkers> _nodes = [];

    public void Dispose() => _nodes.ForEach(static node => node.Dispose());

    [Fact]
    public async Task What_one_node_hashed_or_verified_the_others_let_in_without_bcrypt()
    {
        var (first, stranger, third) = (Node(ClusterSecret), Node(ClusterSecret, new()), Node(ClusterSecret));
        var hash = await HashAsync(first, "right");
        Assert.True(await third.VerifyAsync("right", hash));
        Assert.Equal(0, third.Runs);

        var unheard = await HashAsync(stranger, "right");
        Assert.True(await first.VerifyAsync("right", unheard));
        Assert.True(await third.VerifyAsync("right", unheard));
        Assert.Equal((2, 0), (first.Runs, third.Runs));
    }

    [Fact]
    public async Task A_wrong_password_is_refused_by_all_before_and_after_the_right_one_is_known()
    {
        var (first, other) = (Node(ClusterSecret), Node(ClusterSecret));
        var hash = await HashAsync(Node(ClusterSecret, new()), "right");
        foreach (var wrong in (string[])["wrong", "", "Right", "right ", "right\n"])
        {
            Assert.False(await first.VerifyAsync(wrong, hash));
            Assert.True(await first.VerifyAsync("right", hash));
            Assert.False(await first.VerifyAsync(wrong, hash));
            Assert.False(await other.VerifyAsync(wrong, hash));
        }
        Assert.Equal(1, first.Known);
    }

    [Fact]
    public async Task What_is_known_of_one_sheet_fits_neither_another_nor_the_next_life_of_its_own()
    {
        var (first, other) = (Node(ClusterSecret), Node(ClusterSecret));
        var before = await HashAsync(first, "old");
        var after = await HashAsync(first, "new");

        Assert.NotEqual(before, after);
        Assert.False(await other.VerifyAsync("old", after));
        Assert.False(await other.VerifyAsync("new", before));
        Assert.Equal(2, other.Runs);
    }

    [Fact]
    public async Task Nodes_with_another_secret_or_none_believe_nothing()
    {
        var hash = await HashAsync(Node(ClusterSecret), "right");
        var others = new[] { Node(Secret.Of("another secret of tests")), Node(Secret.Unset), Node(Secret.Unset) };
        foreach (var other in others)
        {
            Assert.True(await other.VerifyAsync("right", hash));
            Assert.Equal(1, other.Runs);
        }
    }

    /// <summary>A stranger who knows the members could make it too, and tell the nodes that any password is right.</summary>
    [Fact]
    public void A_secret_that_nobody_chose_vouches_for_no_password()
    {
        var secret = Secret.DerivedFrom([new("n1", "127.0.0.1", 1, "ws://a/ws", new("http://a"))]);
        var (node, stranger) = (new KnownPasswords(_gossip, secret), new KnownPasswords(_gossip, secret));
        stranger.Add("hash", "password");
        Assert.False(node.Contains("hash", "password"));
    }

    [Fact]
    public async Task What_another_node_tells_is_used_by_those_who_wait_already()
    {
        const int SlowCost = 12;
        var (busy, other) = (new PasswordWorkers(SlowCost, new(_gossip, ClusterSecret), Waits()), new KnownPasswords(_gossip, ClusterSecret));
        _nodes.Add(busy);
        var hash = await HashAsync(Node(ClusterSecret, new()), "right");
        var before = Enumerable.Range(0, 4 * Environment.ProcessorCount).Select(i => busy.HashAsync([(byte)i], "slow")).ToArray();
        var waiting = busy.VerifyAsync("right", hash);
        other.Add(Encoding.ASCII.GetString(hash), "right");

        Assert.True(await waiting);
        await Task.WhenAll(before);
        Assert.Equal(before.Length, busy.Runs);
    }

    [Fact]
    public async Task Only_a_right_password_that_had_to_queue_counts_as_a_wait()
    {
        var (node, unheard) = (Node(ClusterSecret), await HashAsync(Node(ClusterSecret, new()), "right"));
        var known = await HashAsync(node, "right");

        Assert.True(await node.VerifyAsync("right", known));
        Assert.False(await node.VerifyAsync("wrong", unheard));
        Assert.Equal(TimeSpan.Zero, node.Waits.Total);

        Assert.True(await node.VerifyAsync("right", unheard));
        Assert.True(node.Waits.Total > TimeSpan.Zero);
    }

    [Fact]
    public async Task Their_threads_leave_the_processors_to_others()
    {
        if (!OperatingSystem.IsLinux())
            return;
        var ordinary = ThreadStat.In("/proc/self")?.Niceness;
        Node(ClusterSecret);
        await Eventually.Until("they are nicer than others", () =>
        {
            var threads = ThreadStat.AllOf(Environment.ProcessId).Where(static thread => thread.Name == "passwords").ToArray();
            return threads.Length >= int.Max(1, Environment.ProcessorCount / 2) && threads.All(thread => thread.Niceness > ordinary);
        });
    }

    private static PasswordWaits Waits() => new(TimeSpan.FromSeconds(30), TimeProvider.System, static _ => { });

    private PasswordWorkers Node(Secret secret, GossipSet? gossip = null)
    {
        var node = new PasswordWorkers(LeastCost, new(gossip ?? _gossip, secret), Waits());
        _nodes.Add(node);
        return node;
    }

    private static async Task<byte[]> HashAsync(PasswordWorkers node, string password)
    {
        var hash = await node.HashAsync("sheet"u8.ToArray(), password);
        Assert.NotNull(hash);
        return hash;
    }
}
