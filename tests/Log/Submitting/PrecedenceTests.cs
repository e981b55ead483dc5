using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;
using AdvoCache.Tests.Core.Drawing;
using FsCheck.Xunit;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Submitting;

/// <summary>Which parcel of a backlog a sparse command joins.</summary>
public sealed class PrecedenceTests
{
    private const int Full = Parcel.MaxCommands;
    private const int Room = Parcel.MaxSparseCommands;
    private static readonly NodeRun Run = new(7);

    private readonly FakeTimeProvider _time = new();
    private readonly SubmissionQueue _queue;

    /// <summary>What each session has submitted, in its order.</summary>
    private readonly List<Waiter>[] _sessions = [[], [], [], []];

    public PrecedenceTests() => _queue = new(_time, TimeSpan.FromSeconds(5));

    [Fact]
    public void It_goes_with_the_next_parcel_also_when_its_session_has_one_under_way()
    {
        Submit(0, 4 * Full, isSparse: false);
        Submit(1, 1, isSparse: true);
        Assert.Equal(Full + 1, _queue.TakeUnsent()?.Count);
        Assert.Equal(Full, _queue.TakeUnsent()?.Count);
        Submit(1, 1, isSparse: true);
        Assert.Equal([Full + 1, Full], SendAll());
    }

    [Fact]
    public void It_overtakes_only_as_far_as_the_last_command_of_its_session()
    {
        Submit(1, 2 * Full, isSparse: false);
        Submit(0, 2 * Full, isSparse: false);
        Submit(1, 1, isSparse: true);
        Assert.Equal([Full, Full + 1, Full, Full], SendAll());
    }

    [Fact]
    public void Many_do_not_starve_the_backlog()
    {
        Submit(0, 4 * Full, isSparse: false);
        for (var i = 0; i < 2 * Room; i++)
            SubmitFirst(default(BeginTerm), Run);
        Assert.Equal([Full + Room, Full + (Room / 2), Full, Full, Room / 2], SendAll());
    }

    [Fact]
    public void Their_bytes_count_too()
    {
        Submit(0, 3 * Full, isSparse: false);
        for (var i = 0; i < 4; i++)
            SubmitFirst(new Set("k".Utf8(), new byte[Parcel.MaxSparseBytes / 2], 0), Run);
        Assert.Equal([Full + 2, Full + 1, Full, 1], SendAll());
    }

    [Fact]
    public void A_backlog_of_its_like_is_not_overtaken()
    {
        Submit(0, 3 * Full, isSparse: true);
        Submit(1, 1, isSparse: true);
        Assert.Equal([Full, Full, Full, 1], SendAll());
    }

    [Fact]
    public void It_joins_no_parcel_of_another_run()
    {
        Submit(0, 2 * Full, isSparse: false);
        SubmitFirst(default(BeginTerm), new(8));
        Assert.Equal([Full, Full, 1], SendAll());
    }

    [Property(Arbitrary = [typeof(Rolls)], EndSize = 200, MaxTest = 200)]
    public void Each_command_has_one_outcome_and_each_session_its_order(Rolls rolls) => new PrecedenceTests().Play(rolls);

    private void Play(Rolls rolls)
    {
        var atLeader = new Queue<ulong>();
        var applied = new List<Waiter>();
        var lastApplied = 0UL;
        for (var place = 0; place < rolls.Count; place++)
        {
            var random = rolls.At(place);
            switch (random.Next(20))
            {
                case < 4:
                    Submit(random.Next(2), random.Next(2 * Full), isSparse: false);
                    break;
                case < 10:
                    Submit(random.Next(_sessions.Length), random.Next(Room), isSparse: true);
                    break;
                case < 15:
                    TrySend();
                    break;
                case < 17:
                    Apply(random.Next(4 * Full));
                    break;
                case 17:
                    _time.Advance(TimeSpan.FromMilliseconds(random.Next(5000)));
                    _queue.FailOverdue();
                    break;
                case 18:
                    atLeader.Clear();
                    _queue.TakeBack(0);
                    break;
                default:
                    _queue.FailSent();
                    break;
            }
        }
        do
            Apply(int.MaxValue);
        while (TrySend());

        Assert.Equal(0, _queue.Pending);
        Assert.DoesNotContain(_sessions.SelectMany(static session => session), static waiter => waiter.Heard.Count > 1 || waiter.Place is not null);
        foreach (var session in _sessions)
            Assert.True(session.Where(static waiter => waiter.Heard.Count == 0).SequenceEqual(applied.Where(session.ToHashSet().Contains)));

        bool TrySend()
        {
            if (_queue.TakeUnsent() is not { } parcel)
                return false;
            Sent.RequestsIn(parcel).ForEach(atLeader.Enqueue);
            return true;
        }

        void Apply(int count)
        {
            for (; count > 0 && atLeader.TryDequeue(out var request); count--)
            {
                Assert.True(request > lastApplied);
                if (_queue.Settle(lastApplied = request) is Waiter waiter)
                    applied.Add(waiter);
            }
        }
    }

    private void Submit(int session, int count, bool isSparse)
    {
        for (; count > 0; count--)
        {
            var waiter = new Waiter();
            Assert.True(_queue.TrySubmit(default(BeginTerm), Run, SessionId.None, waiter, new(isSparse, _sessions[session].LastOrDefault())));
            _sessions[session].Add(waiter);
        }
    }

    /// <summary>A sparse command of a session that has no other.</summary>
    private void SubmitFirst<TCommand>(TCommand command, NodeRun run)
        where TCommand : struct, ICommand<TCommand>
        => Assert.True(_queue.TrySubmit(command, run, SessionId.None, new Waiter(), new(IsSparse: true, Behind: null)));

    /// <summary>Answers how many commands each parcel has.</summary>
    private List<int> SendAll()
    {
        var counts = new List<int>();
        while (_queue.TakeUnsent() is { } parcel)
            counts.Add(parcel.Count);
        return counts;
    }
}
