using System.CommandLine;
using System.Runtime;
using Ambry.Configuration;
using Ambry.Host.Connections;
using Ambry.Host.Serving;

namespace Ambry.Host;

/// <summary>Applies a <see cref="RuntimeProfile"/>, once and before anything reads the results.</summary>
internal static class ProcessRuntime
{
    /// <summary>Without it, thirty cores share one socket thread. An operator's own count stays.</summary>
    private const string CountVariable = "DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT";

    /// <summary>Null leaves the size of the thread pool to the runtime.</summary>
    public static PoolThreads? Pool { get; private set; }

    /// <summary>See <see cref="GatewayListeners.ServesInline"/>.</summary>
    public static bool ServesInline { get; private set; }

    public static RuntimeProfile ProfileOf(ParseResult parsed) => parsed.CommandResult.Command.Name switch
    {
        "server" when ServerCommand.IsCluster(parsed.CommandResult) => RuntimeProfile.ClusterNode,
        "server" or "dev" => RuntimeProfile.SingleProcess,
        _ => RuntimeProfile.Default,
    };

    public static void Apply(RuntimeProfile profile)
    {
        if (MemoryBudget.OfProcess.HeapBytes <= MemoryBudget.HeapBytesMin
            && Environment.GetEnvironmentVariable("DOTNET_gcConcurrent") is null)
        {
            // A background collection does not compact, and the smallest heap has no room for the gaps.
            GCSettings.LatencyMode = GCLatencyMode.Batch;
        }

        if (profile == RuntimeProfile.SingleProcess)
        {
            // Stops the runtime's experiments with more threads than cores. They cost thread switches, and take time
            // from the compiler after a start.
            AppContext.SetSwitch("System.Threading.ThreadPool.HillClimbing.Disable", true);
            Pool = new PoolThreads();

            if (OperatingSystem.IsLinux() && string.IsNullOrEmpty(Environment.GetEnvironmentVariable(CountVariable)))
            {
                Environment.SetEnvironmentVariable(CountVariable, $"{Environment.ProcessorCount}");
                ServesInline = SocketThreads.CanRunInline();
            }
        }
        else if (profile == RuntimeProfile.ClusterNode)
        {
            // Idle pool threads do not spin: nodes that share cores lost a quarter of their small reads to it.
            AppContext.SetData("System.Threading.ThreadPool.UnfairSemaphoreSpinLimit", "0");
        }
    }
}
