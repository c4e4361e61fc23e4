using System.Runtime;
using System.Runtime.InteropServices;
using Ambry.Configuration;

namespace Ambry.Host;

/// <summary>
/// Gives a server on a large machine the parallel garbage collector; see ADR 0084. The runtime chooses its collector
/// before any code runs, so the process executes itself again with the variable set. It keeps its process id.
/// </summary>
internal static class CollectorChoice
{
    private const string Variable = "DOTNET_gcServer";

    /// <summary>AT_EXECFN in getauxval(3): the path that started the process, with its links unresolved.</summary>
    private const nuint StartedPath = 31;

    /// <summary>Call before anything is opened. Returns only if the collector stays.</summary>
    public static void Apply(string[] arguments)
    {
        // Under `dotnet ambry.dll`, the options of `dotnet` itself are not among the arguments.
        if (!OperatingSystem.IsLinux() || GCSettings.IsServerGC || MemoryBudget.OfProcess.Growth == 1
            || Environment.ProcessPath is not { } program || Path.GetFileName(program) == "dotnet"
            || (Environment.GetEnvironmentVariable(Variable) ?? Environment.GetEnvironmentVariable("COMPlus_gcServer"))
                is not null)
        {
            return;
        }

        if (SetVariable(Variable, "1", overwrites: 1) == 0)
        {
            RemoveDiagnosticSocket();

            // A server that was started as `minio` keeps that name for `pgrep` and `pidof`.
            program = Marshal.PtrToStringUTF8(GetAuxiliaryValue(StartedPath)) ?? program;
            _ = Execute(program, [program, .. arguments, null]);
        }

        Console.Error.WriteLine(
            $"ambry: cannot start the parallel collector ({Marshal.GetLastPInvokeErrorMessage()}); set {Variable}=1.");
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

    [DllImport("libc", EntryPoint = "setenv", SetLastError = true, BestFitMapping = false)]
    private static extern int SetVariable(string name, string value, int overwrites);

    [DllImport("libc", EntryPoint = "execv", SetLastError = true, BestFitMapping = false)]
    private static extern int Execute(string program, string?[] arguments);
}
