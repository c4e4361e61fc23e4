using System.Diagnostics.Metrics;
using Ambry.Protocol;

namespace Ambry.Node.Workers;

/// <summary>The reports of a process's background workers as metrics.</summary>
internal static class WorkerMetrics
{
    public static void Watch(IMeterFactory? meters, WorkerRegistry workers, TimeProvider time)
    {
        if (meters?.Create(new MeterOptions("Ambry.Workers")) is not { } meter)
        {
            return;
        }

        meter.CreateObservableCounter(
            "ambry.worker.failures", () => Each(worker => worker.Failures), "{run}", "Runs of a worker that failed");
        meter.CreateObservableGauge(
            "ambry.worker.backlog",
            () => Each(worker => worker.Backlog),
            "{item}",
            "Items that wait for a worker with a queue");
        meter.CreateObservableGauge(
            "ambry.worker.last_run.age",
            () => Each(worker => (long?)(time.GetUtcNow() - (worker.LastRunAt ?? worker.RunningSince))?.TotalSeconds),
            "s",
            "Time since a worker last finished a run, or began its first");

        IEnumerable<Measurement<long>> Each(Func<WorkerReport, long?> value) =>
            from worker in workers.ToReports()
            let measured = value(worker)
            where measured is not null
            select new Measurement<long>(measured.Value, new KeyValuePair<string, object?>("worker", worker.Name));
    }
}
