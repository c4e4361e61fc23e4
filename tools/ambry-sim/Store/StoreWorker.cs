using System.Text.Json;
using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>
/// The process that runs seeds of the whole store, since each needs a thread pool of its own. It reads one seed from
/// each line of its input, and answers with a <see cref="WorkerAnswer"/> after the lines of the trace.
/// </summary>
internal static class StoreWorker
{
    public const string Verb = "store-worker";
    public const string TraceFlag = "--trace";
    public const string BackupsFlag = "--backups";

    /// <summary>Processes that were killed close nothing, and a part of their memory stays with the worker.</summary>
    private const long HeapBytesMax = 2L << 30;

    public static int Run(bool isTraced, bool hasBackups)
    {
        SeededRuntime.Install();
        PoolLoop.LimitPool();
        while (int.TryParse(Console.In.ReadLine(), out int seed))
        {
            try
            {
                Answer(new(StoreSimulation.Run(seed, hasBackups, isTraced ? Console.Out.WriteLine : null), null));
            }
            catch (SimulationFault fault)
            {
                Answer(new(null, fault.Message));
            }
            catch (TimeoutException stuck)
            {
                Answer(new(null, stuck.Message, IsLast: true));
                return 1;
            }
        }

        return 0;
    }

    private static void Answer(WorkerAnswer answer)
    {
        bool isFull = GC.GetTotalMemory(forceFullCollection: false) > HeapBytesMax
            && GC.GetTotalMemory(forceFullCollection: true) > HeapBytesMax * 3 / 4;
        Console.Out.WriteLine(JsonSerializer.Serialize(answer with { IsLast = answer.IsLast || isFull }));
    }
}

/// <param name="Result">Null if the seed has failed.</param>
/// <param name="IsLast">Whether the process can run no further seed.</param>
internal sealed record WorkerAnswer(StoreResult? Result, string? Fault, bool IsLast = false);
