using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using AdvoCache.Cli.Output;
using AdvoCache.Client;

namespace AdvoCache.Cli.Locking;

/// <summary>
/// A program that runs while a lock is held, with this process's input, output and error stream.
/// Invariant: when it returns, the program has ended; if the lock was lost and that matters, the exit code is not 0.
/// </summary>
internal sealed class GuardedProgram(HeldLock held, IReadOnlyList<string> command, bool endsOnLoss, TimeSpan grace)
{
    private const string NameVariable = "ADVO_LOCK_NAME";
    private const string TokenVariable = "ADVO_LOCK_TOKEN";

    private readonly Lock _gate = new();
    private readonly List<PosixSignal> _early = [];
    private Process? _child;

    public async Task<int> RunAsync(Printer printer, Interrupts interrupts)
    {
        using var forwarding = interrupts.Divert(Forward);
        using var child = Start();
        var ended = child.WaitForExitAsync(CancellationToken.None);
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var losing = held.Lost.Register(lost.SetResult);

        void Tell(string consequence) => printer.Problem("lock_lost", $"the lock {JsonText.Key(held.Name)} is lost: {consequence}");

        if (await Task.WhenAny(ended, lost.Task) != ended)
        {
            // The error stream may take nothing for long.
            var telling = Task.Run(() => Tell(endsOnLoss ? $"{command[0]} is told to end" : $"{command[0]} goes on without it"));
            await (endsOnLoss ? EndAsync(child, ended) : ended);
            await telling;
        }
        else if (await held.ReleaseAsync())
        {
            return child.ExitCode;
        }
        else
        {
            // Somebody took it, or this process was frozen, and no renewal has told yet.
            Tell($"no node confirms that it was held until {command[0]} ended");
        }
        // What took its end well has not done its work under the lock all the same.
        return endsOnLoss && child.ExitCode == ExitCode.Fine ? ExitCode.Unavailable : child.ExitCode;
    }

    private async Task EndAsync(Process child, Task ended)
    {
        ChildSignals.Send(child, PosixSignal.SIGTERM);
        try
        {
            await ended.WaitAsync(grace);
        }
        catch (TimeoutException)
        {
            child.Kill(entireProcessTree: true);
            await ended;
        }
    }

    private Process Start()
    {
        var start = new ProcessStartInfo(ProgramPath.Find(command[0]), command.Skip(1)) { UseShellExecute = false };
        start.Environment[NameVariable] = held.Name;
        start.Environment[TokenVariable] = held.Token.ToString(CultureInfo.InvariantCulture);
        Process child;
        try
        {
            ChildSignals.StopIgnoringBrokenPipes();
            child = Process.Start(start) ?? throw new Win32Exception();
        }
        catch (Win32Exception impossible)
        {
            throw new CommandException(ExitCode.NoSuchProgram, "cannot_run", $"{command[0]} cannot be run: {impossible.Message}", impossible);
        }
        lock (_gate)
        {
            _child = child;
            foreach (var signal in _early)
                ChildSignals.Send(child, signal);
        }
        return child;
    }

    private void Forward(PosixSignal signal)
    {
        // A terminal sends its Ctrl+C and Ctrl+\ to the program too; a second one would look like impatience.
        if (signal is PosixSignal.SIGINT or PosixSignal.SIGQUIT && ForegroundGroup.HasThisProcess())
            return;
        lock (_gate)
        {
            if (_child is { } child)
                ChildSignals.Send(child, signal);
            else
                _early.Add(signal);
        }
    }
}
