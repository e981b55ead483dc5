using AdvoCache.Core;
using AdvoCache.Host.Passwords;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Host.Passwords;

public sealed class PasswordWaitsTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<ProlongLingering> _submitted = [];

    [Fact]
    public void Waits_are_given_back_when_they_come_to_a_tenth_of_the_linger_and_the_time_between_them_is_not()
    {
        var waits = With(lingerSeconds: 30);
        for (var i = 0; i < 5; i++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            var began = waits.Began();
            _time.Advance(TimeSpan.FromSeconds(2));
            waits.Ended(began);
        }

        Assert.Equal([new(4000, 30_000), new(4000, 30_000)], _submitted);
        Assert.Equal(TimeSpan.FromSeconds(10), waits.Total);
    }

    [Fact]
    public void Time_in_which_many_wait_counts_once()
    {
        var waits = With(lingerSeconds: 30);
        var began = waits.Began();
        for (var i = 0; i < 3; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            waits.Ended(began);
        }

        Assert.Equal([new(3000, 30_000)], _submitted);
    }

    [Fact]
    public void Where_no_sheet_lingers_nothing_is_ordered()
    {
        var waits = With(lingerSeconds: 0);
        var began = waits.Began();
        _time.Advance(TimeSpan.FromSeconds(1));

        waits.Ended(began);

        Assert.Empty(_submitted);
    }

    private PasswordWaits With(int lingerSeconds) => new(TimeSpan.FromSeconds(lingerSeconds), _time, _submitted.Add);
}
