using System.Runtime.InteropServices;

namespace Ambry.Host;

/// <summary>Replaces the process by a new run of its program, under the same process id.</summary>
internal static class OwnProgram
{
    /// <summary>AT_EXECFN in getauxval(3): the path that started the process, with its links unresolved.</summary>
    private const nuint StartedPath = 31;

    /// <summary>
    /// Null where that is impossible. A server that was started as `minio` keeps that name for `pgrep` and `pidof`.
    /// </summary>
    public static string? StartedAs =>
        OperatingSystem.IsLinux() && Environment.ProcessPath is { } program
            ? Marshal.PtrToStringUTF8(GetAuxiliaryValue(StartedPath)) ?? program
            : null;

    /// <summary>Under `dotnet ambry.dll`, these include the options of `dotnet` itself.</summary>
#pragma warning disable RS0030 // A file of the kernel, not of a store.
    public static string[] ReadArguments() => File.ReadAllText("/proc/self/cmdline").Split('\0')[1..^1];
#pragma warning restore RS0030

    /// <summary>Call while nothing is open. Returns only after a failure, with its cause.</summary>
    public static string Execute(IEnumerable<string> arguments)
    {
        RemoveDiagnosticSocket();
        _ = Execute(StartedAs!, [StartedAs, .. arguments, null]);
        return Marshal.GetLastPInvokeErrorMessage();
    }

    /// <summary>The next runtime binds the same name. If it exists, diagnostic tools cannot connect.</summary>
    private static void RemoveDiagnosticSocket()
    {
#pragma warning disable RS0030 // A file of the runtime, not of a store.
        try
        {
            string pattern = $"dotnet-diagnostic-{Environment.ProcessId}-*-socket";
            Array.ForEach(Directory.GetFiles(Path.GetTempPath(), pattern), File.Delete);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The server needs no temporary folder, and the runtime has no socket without one.
            return;
        }
#pragma warning restore RS0030
    }

    [DllImport("libc", EntryPoint = "getauxval")]
    private static extern nint GetAuxiliaryValue(nuint type);

    [DllImport("libc", EntryPoint = "execv", SetLastError = true, BestFitMapping = false)]
    private static extern int Execute(string program, string?[] arguments);
}
