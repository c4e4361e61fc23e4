using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Ambry.Testing.Simulation;

namespace Ambry.Simulator.Store;

/// <summary>Hands seeds to <see cref="StoreWorker"/> processes, and adds up their results. Thread safe.</summary>
/// <param name="write">Receives the trace; null for none.</param>
/// <param name="repeats">Whether each seed runs again in another process, and must have the same trace.</param>
internal sealed class StoreWorkers(Action<string>? write, bool repeats, bool hasBackups) : IDisposable
{
    private readonly ConcurrentQueue<Process> _idle = [];
    private readonly ConcurrentQueue<Process> _idleRepeaters = [];
    private readonly ConcurrentQueue<(StoreResult Result, TimeSpan Took)> _results = [];

    /// <exception cref="SimulationFault">The seed fails.</exception>
    public string Run(int seed)
    {
        long began = TimeProvider.System.GetTimestamp();
        List<string> first = [], second = [];
        StoreResult result = Ask(_idle, seed, repeats ? first.Add + write : write);
        _results.Enqueue((result, TimeProvider.System.GetElapsedTime(began)));
        if (repeats)
        {
            StoreResult again = Ask(_idleRepeaters, seed, second.Add);
            (string? was, string? now) = first.Zip(second).FirstOrDefault(lines => lines.First != lines.Second);
            StoreRun.Demand(
                was is null && again.Hash == result.Hash, $"A second run has another trace:\n{was}\n{now}");
        }

        return $"{result}";
    }

    public string Summarize()
    {
        double simulated = _results.Sum(one => one.Result.Seconds);
        double rate = simulated / Math.Max(1, _results.Sum(one => one.Took.TotalSeconds));
        var counts = _results.SelectMany(one => one.Result.Counts).GroupBy(count => count.Key, count => count.Value)
            .OrderBy(count => count.Key, StringComparer.Ordinal).Select(count => $"{count.Key} {count.Sum()}");
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{simulated / 3600:F1} h were simulated, {rate:F0} s in each second of a worker: ")
            + string.Join(", ", counts);
    }

    public void Dispose()
    {
        foreach (Process worker in _idle.Concat(_idleRepeaters))
        {
            worker.StandardInput.Close();
            worker.WaitForExit();
            worker.Dispose();
        }
    }

    private StoreResult Ask(ConcurrentQueue<Process> idle, int seed, Action<string>? trace)
    {
        Process worker = idle.TryDequeue(out Process? waiting) ? waiting : Start();
        worker.StandardInput.WriteLine(seed);
        string? line;
        while ((line = worker.StandardOutput.ReadLine()) is not (null or ['{', ..]))
        {
            trace?.Invoke(line);
        }

        WorkerAnswer answer = line is null
            ? new(null, "The worker has crashed.", IsLast: true)
            : JsonSerializer.Deserialize<WorkerAnswer>(line)!;
        if (answer.IsLast)
        {
            worker.Kill();
            worker.Dispose();
        }
        else
        {
            idle.Enqueue(worker);
        }

        return answer.Result ?? throw new SimulationFault(answer.Fault!);
    }

    private Process Start()
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        bool isHosted = Path.GetFileNameWithoutExtension(start.FileName) == "dotnet";
        string?[] arguments =
        [
            isHosted ? typeof(StoreWorker).Assembly.Location : null,
            StoreWorker.Verb,
            write is null && !repeats ? null : StoreWorker.TraceFlag,
            hasBackups ? StoreWorker.BackupsFlag : null,
        ];
        arguments.OfType<string>().ToList().ForEach(start.ArgumentList.Add);

        // The server sizes its budgets by these two, so a seed means the same on every machine.
        start.Environment["DOTNET_PROCESSOR_COUNT"] = "1";
        start.Environment["DOTNET_GCHeapHardLimit"] = "C0000000";

        // With it, uploads share their MD5 by a count of the process, which killed uploads never leave.
        start.Environment["DOTNET_EnableAVX2"] = "0";

        // The worker has one core for the run, its collections and its compiler.
        start.Environment["DOTNET_GCgen0size"] = "4000000";
        start.Environment["DOTNET_gcConcurrent"] = "0";
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment["DOTNET_TC_BackgroundWorkerTimeoutMs"] = "60000";
        start.Environment["DOTNET_TC_CallCountingDelayMs"] = "1";
        start.Environment["DOTNET_TC_CallCountThreshold"] = "400";
        start.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        return Process.Start(start)!;
    }
}
