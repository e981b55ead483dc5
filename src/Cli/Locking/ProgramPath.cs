namespace AdvoCache.Cli.Locking;

/// <summary>Where a program is, as a shell would find it. .NET looks beside this one and in the working directory first, where anybody may have put something of that name.</summary>
internal static class ProgramPath
{
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <exception cref="CommandException">There is none of that name.</exception>
    public static string Find(string name)
    {
        if (OperatingSystem.IsWindows() || Path.IsPathRooted(name))
            return name;
        if (name.Contains('/', StringComparison.Ordinal))
            return Path.Combine(Environment.CurrentDirectory, name);
        foreach (var directory in (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
        {
            var path = Path.Combine(directory.Length == 0 ? "." : directory, name);
            if (File.Exists(path) && (File.GetUnixFileMode(path) & Executable) != 0)
                return Path.GetFullPath(path);
        }
        throw new CommandException(ExitCode.NoSuchProgram, "cannot_run", $"{name} cannot be run: there is no such program in PATH");
    }
}
