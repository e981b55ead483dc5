namespace AdvoCache.Log;

/// <summary>
/// Reads a member's answers for its session: in the turns that an event loop gives it, or on a thread of its own where there is no loop.
/// Invariant: the session hears them in their order, from one thread at a time, and behind the last that the connection has ended.
/// </summary>
internal sealed class AnswerReader(RaftSession session, RaftConnection connection, EventLoop? loop, Action<Exception> failed) : ITurnTaker
{
    private readonly Lock _reading = new();
    private bool _isReady;

    internal void Start(string name)
    {
        if (loop is null)
        {
            new Thread(Listen) { IsBackground = true, Name = name }.Start();
            return;
        }
        try
        {
            var descriptor = loop.Watch(connection.Socket, Readiness.Readable, this);
            // Whoever closes it may hold locks, or be in the middle of an answer.
            connection.Closed.Register(() => Task.Run(() =>
            {
                loop.Forget(descriptor, this);
                End();
            }));
        }
        catch (Exception unwatched) when (unwatched is IOException or ObjectDisposedException)
        {
            End();
        }
    }

    /// <summary>Takes the answers that are here in the place of a loop that is held up. For any other thread; hold no lock.</summary>
    internal void StandIn()
    {
        if (loop is null)
            return;
        TakeAtHand();
        // The loop has seen nothing of it, and may sleep long.
        session.TellWhatWaits();
    }

    /// <summary>Unless somebody does.</summary>
    private void TakeAtHand()
    {
        if (_reading.IsHeldByCurrentThread || !_reading.TryEnter())
            return;
        try
        {
            if (!connection.TryReceiveAtHand())
                connection.Dispose();
            while (connection.HasNext && session.IsOpen)
            {
                if (connection.TryRead(out var frame))
                    session.Heard(RaftAnswer.Read(frame.Span));
                else
                    connection.Dispose();
            }
        }
        catch (Exception failure)
        {
            Fail(failure);
        }
        finally
        {
            _reading.Exit();
        }
    }

    void IWatcher.Ready(Readiness readiness) => _isReady = true;

    void ITurnTaker.TakeTurn(bool mayBeReady)
    {
        if (_isReady || mayBeReady)
            TakeAtHand();
        _isReady = false;
    }

    public TimeSpan EndTurn()
    {
        try
        {
            return session.MaySleep();
        }
        catch (Exception failure)
        {
            Fail(failure);
            return RaftConnection.LookEvery;
        }
    }

    private void Listen()
    {
        try
        {
            Func<TimeSpan> maySleep = EndTurn;
            while (connection.TryRead(out var frame, maySleep: maySleep))
                session.Heard(RaftAnswer.Read(frame.Span));
        }
        catch (Exception failure)
        {
            Fail(failure);
        }
        End();
    }

    private void Fail(Exception failure)
    {
        failed(failure);
        connection.Dispose();
    }

    private void End()
    {
        connection.Dispose();
        lock (_reading)
            session.Ended();
    }
}
