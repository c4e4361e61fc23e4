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

    /// <summary>Call before anything is opened. Returns only if the collector stays.</summary>
    public static void Apply(string[] arguments)
    {
        // Under `dotnet ambry.dll`, the options of `dotnet` itself are not among the arguments.
        if (GCSettings.IsServerGC || MemoryBudget.OfProcess.Growth == 1 || OwnProgram.StartedAs is null
            || Path.GetFileName(Environment.ProcessPath) == "dotnet"
            || (Environment.GetEnvironmentVariable(Variable) ?? Environment.GetEnvironmentVariable("COMPlus_gcServer"))
                is not null)
        {
            return;
        }

        string fault = SetVariable(Variable, "1", overwrites: 1) == 0
            ? OwnProgram.Execute(arguments)
            : Marshal.GetLastPInvokeErrorMessage();
        Console.Error.WriteLine($"ambry: cannot start the parallel collector ({fault}); set {Variable}=1.");
    }

    [DllImport("libc", EntryPoint = "setenv", SetLastError = true, BestFitMapping = false)]
    private static extern int SetVariable(string name, string value, int overwrites);
}
