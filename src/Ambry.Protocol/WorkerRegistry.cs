namespace Ambry.Protocol;

/// <summary>The background workers of one process, by unique names. Guarded by <c>_gate</c>.</summary>
public sealed class WorkerRegistry(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, WorkerStatus> _workers = new(StringComparer.Ordinal);
    private WorkerRegistry? _parent;
    private string _place = "";

    /// <summary>Paces the workers. By default the process is never idle.</summary>
    public ProcessActivity Activity { get; init; } = new(time);

    /// <summary>Returns a registry whose workers are listed here too, with the place after their names.</summary>
    public WorkerRegistry For(string place) => new(time) { _parent = this, _place = place, Activity = Activity };

    /// <summary>Lists a worker. A name that is taken gets a number.</summary>
    /// <param name="backlog">Counts the waiting items. Any thread calls it, so it must not block.</param>
    public WorkerStatus Add(string name, Func<long?>? backlog = null)
    {
        lock (_gate)
        {
            if (_parent?.Add($"{name} {_place}", backlog) is { } listed)
            {
                return _workers[listed.Name] = listed;
            }

            string unique = name;
            for (int number = 2; _workers.ContainsKey(unique); number++)
            {
                unique = $"{name} {number}";
            }

            return _workers[unique] = new WorkerStatus(unique, time, backlog) { Activity = Activity };
        }
    }

    public void Remove(WorkerStatus worker)
    {
        lock (_gate)
        {
            _workers.Remove(worker.Name);
            _parent?.Remove(worker);
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            _workers.Values.ToList().ForEach(Remove);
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
