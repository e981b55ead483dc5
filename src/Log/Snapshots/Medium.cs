using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Log;

/// <summary>Puts files and directories on the medium, so that they survive a power cut. What returns without an exception is there.</summary>
internal static partial class Medium
{
    /// <summary>Puts what was written to a file on the medium.</summary>
    /// <remarks>
    /// The framework's call takes the refusal of a file system that has become read-only after an error (EROFS) for a success, and what is acknowledged then is lost. Only a file
    /// system that cannot sync at all is taken as it is.
    /// </remarks>
    /// <exception cref="IOException">It is not there, and never will be: after a failure the system forgets what it still had to write.</exception>
    internal static void Sync(SafeFileHandle file)
    {
        if (!OperatingSystem.IsLinux())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }
        while (SyncFile(file) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error is Errno.Invalid or Errno.NotSupported)
                return;
            if (error != Errno.Interrupted)
                throw new SyncFailedException(error);
        }
    }

    /// <summary>Writes a whole file, and puts its content on the medium; its name is not there before <see cref="SyncDirectory"/>.</summary>
    internal static void Write(string path, string content)
    {
        using var file = File.OpenHandle(path, FileMode.Create, FileAccess.Write, FileShare.None);
        RandomAccess.Write(file, Encoding.UTF8.GetBytes(content), fileOffset: 0);
        Sync(file);
    }

    /// <summary>
    /// Puts a directory itself on the medium: after a rename only that makes the new name survive a power cut, and the framework has no call for it. On systems without such a call it
    /// does nothing.
    /// </summary>
    internal static void SyncDirectory(string path)
    {
        if (!OperatingSystem.IsLinux())
            return;
        var directory = Open(path, flags: 0);
        if (directory < 0)
            throw new IOException($"{path} cannot be opened to be synced.");
        var synced = Sync(directory);
        _ = Close(directory);
        if (synced != 0)
            throw new IOException($"{path} cannot be synced.");
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Sync(int descriptor);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SyncFile(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "close")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Close(int descriptor);
}
