namespace Ambry.Protocol;

/// <summary>The background workers of one process, by unique names. Guarded by <c>_gate</c>.</summary>
public sealed class WorkerRegistry(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, WorkerStatus> _workers = new(StringComparer.Ordinal);

    /// <summary>Lists a worker. A name that is taken gets a number.</summary>
    /// <param name="backlog">Counts the waiting items. Any thread calls it, so it must not block.</param>
    public WorkerStatus Add(string name, Func<long?>? backlog = null)
    {
        lock (_gate)
        {
            string unique = name;
            for (int number = 2; _workers.ContainsKey(unique); number++)
            {
                unique = $"{name} {number}";
            }

            return _workers[unique] = new WorkerStatus(unique, time, backlog);
        }
    }

    public void Remove(WorkerStatus worker)
    {
        lock (_gate)
        {
            _workers.Remove(worker.Name);
        }
    }

    /// <summary>Ordered by name.</summary>
    public IReadOnlyList<WorkerReport> ToReports()
    {
        WorkerStatus[] workers;
        lock (_gate)
        {
            workers = [.. _workers.Values];
        }

        return Array.ConvertAll(workers, worker => worker.ToReport());
    }
}
