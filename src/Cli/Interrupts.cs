using System.Runtime.InteropServices;

namespace AdvoCache.Cli;

/// <summary>
/// Turns Ctrl+C, SIGTERM and a lost terminal into cancelled tokens, or hands them to whoever has diverted them.
/// Invariant: none of them ends the process at once, so that locks are freed first, and none at all while they are diverted.
/// </summary>
internal sealed class Interrupts : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly PosixSignalRegistration[] _registrations;
    private CancellationTokenSource _command = new();
    private Action<PosixSignal>? _diverted;
    private PosixSignal? _deferred;

    public Interrupts() => _registrations =
    [
        PosixSignalRegistration.Create(PosixSignal.SIGINT, Take),
        PosixSignalRegistration.Create(PosixSignal.SIGTERM, Take),
        PosixSignalRegistration.Create(PosixSignal.SIGHUP, Take),
    ];

    /// <summary>Cancelled by the next signal.</summary>
    public CancellationToken Token
    {
        get
        {
            lock (_gate)
                return _command.Token;
        }
    }

    /// <summary>Cancelled by what ends a whole shell, not by Ctrl+C.</summary>
    public CancellationToken Ending => _ending.Token;

    /// <summary>A token of its own for the next command of a shell: Ctrl+C ended only the one before.</summary>
    public CancellationToken NextCommand()
    {
        lock (_gate)
        {
            if (_command.IsCancellationRequested && !_ending.IsCancellationRequested)
                _command = new();
            return _command.Token;
        }
    }

    /// <summary>Until it is disposed, signals go there. Only then do they cancel, so that a script does not go on.</summary>
    public IDisposable Divert(Action<PosixSignal> handler)
    {
        lock (_gate)
            _diverted = handler;
        return new Diversion(this);
    }

    public void Dispose()
    {
        foreach (var registration in _registrations)
            registration.Dispose();
    }

    private void Take(PosixSignalContext context)
    {
        context.Cancel = true;
        Action<PosixSignal>? diverted;
        lock (_gate)
        {
            diverted = _diverted;
            // Ctrl+C ends less than the others, and does not take their place.
            if (diverted is not null && _deferred is null or PosixSignal.SIGINT)
                _deferred = context.Signal;
        }
        if (diverted is not null)
        {
            diverted(context.Signal);
            return;
        }
        if (context.Signal != PosixSignal.SIGINT)
            _ = ExitIfStuckAsync();
        Cancel(context.Signal);
    }

    /// <summary>No token calls off a write into a full pipe, or the opening of one that has no other end.</summary>
    private async Task ExitIfStuckAsync()
    {
        await Task.Delay(Patience, CancellationToken.None);
        lock (_gate)
        {
            if (_diverted is not null)
                return;
        }
        Environment.Exit(ExitCode.Interrupted);
    }

    private void Cancel(PosixSignal signal)
    {
        CancellationTokenSource command;
        lock (_gate)
            command = _command;
        if (signal != PosixSignal.SIGINT)
            _ending.Cancel();
        command.Cancel();
    }

    private sealed class Diversion(Interrupts interrupts) : IDisposable
    {
        /// <summary>At other times SIGQUIT ends the process at once. That would free the lock of a program that only prints its threads.</summary>
        private readonly PosixSignalRegistration _quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, interrupts.Take);

        public void Dispose()
        {
            _quit.Dispose();
            PosixSignal? deferred;
            lock (interrupts._gate)
                (deferred, interrupts._deferred, interrupts._diverted) = (interrupts._deferred, null, null);
            if (deferred is { } signal)
                interrupts.Cancel(signal);
        }
    }
}
