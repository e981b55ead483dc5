namespace AdvoCache.Log;

/// <summary>A watcher that does not stand in line with a loop's clients, however many they are: it has a turn behind each round of theirs, and within a long one.</summary>
internal interface ITurnTaker : IWatcher
{
    /// <param name="mayBeReady">Its socket may be ready although it was not told.</param>
    void TakeTurn(bool mayBeReady);

    /// <summary>Called when all have had their turns. Answers how long the loop may sleep at most before the next.</summary>
    TimeSpan EndTurn();
}
