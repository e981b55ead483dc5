using AdvoCache.Core;
using static AdvoCache.Tests.Core.Scene;

namespace AdvoCache.Tests.Core.Commands;

public sealed class ReopenSheetTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_replaced_session_changes_nothing_any_more_and_the_sheet_stays(bool creates)
    {
        var scene = With(Ann);
        scene.When(Order.Set("early"), Ann);

        Assert.Equal(["SessionOpened", "SessionEnded"], scene.When(new ReopenSheet(Order.Open(Team), creates, Ann), Cyd).Told);

        Assert.Equal(Refusal.SessionUnknown, scene.When(Order.Set("late"), Ann).Reply.Refusal);
        Assert.Equal(["early"], scene.Keys());
    }

    [Theory]
    [InlineData("another sheet", "hash")]
    [InlineData(Team, "another hash")]
    public void Only_who_gets_into_its_sheet_ends_a_session(string sheet, string hash)
    {
        var scene = With(Ann);
        scene.When(new ReopenSheet(Order.Open(sheet, hash), Creates: true, Ann), Cyd);
        Assert.True(scene.When(Order.Set("k"), Ann).Reply.Succeeded);
    }

    [Fact]
    public void A_session_that_is_gone_or_is_the_new_one_is_not_ended()
    {
        var scene = With(Ann);
        Assert.Equal(["SessionOpened"], scene.When(new ReopenSheet(Order.Open(Team), Creates: true, Bob), Cyd).Told);
        Assert.Equal(["SessionOpened"], scene.When(new ReopenSheet(Order.Open(Team), Creates: true, Dee), Dee).Told);
    }

    [Fact]
    public void Who_wants_no_new_sheet_gets_none()
        => Assert.Equal(Refusal.SheetNotFound, With(Ann).When(new ReopenSheet(Order.Open("docs"), Creates: false, Ann), Cyd).Reply.Refusal);
}
