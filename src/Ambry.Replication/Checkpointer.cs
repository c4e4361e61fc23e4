using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Persists a replica's tokens an interval after they changed, and immediately if it needs only a disk sync to be in
/// sync. One caller at a time.
/// </summary>
internal sealed class Checkpointer(ReplicationServices services)
{
    private Dictionary<PartitionId, TimeSpan> _dueAt = [];

    /// <summary>Checkpoints the replicas that are due and returns their number.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int written = 0;
        foreach (PartitionId partition in TakeDue() ?? Enumerable.Empty<PartitionId>())
        {
            if (services.Find(partition)?.Bound is not { } binding)
            {
                continue;
            }

            if (await TryCheckpointAsync(partition, binding, token))
            {
                written++;
            }
            else
            {
                _dueAt[partition] = services.Now + services.Backoff.After(1);
            }
        }

        return written;
    }

    /// <summary>Checkpoints all replicas, due or not.</summary>
    public async ValueTask RunAllAsync(CancellationToken token)
    {
        foreach (ReplicaSyncState sync in services.Links.SyncStates.Values)
        {
            if (sync.Bound is { } binding)
            {
                await TryCheckpointAsync(sync.Partition, binding, token);
            }
        }
    }

    private List<PartitionId>? TakeDue()
    {
        TimeSpan now = services.Now;
        foreach (PartitionId changed in services.Unsaved.TakeAll())
        {
            if (!_dueAt.ContainsKey(changed))
            {
                _dueAt[changed] = now + services.Backoff.Spread(services.Options.CheckpointInterval);
            }
        }

        List<PartitionId>? due = null;
        foreach ((PartitionId partition, TimeSpan at) in _dueAt)
        {
            if (now >= at || services.Find(partition)?.Bound?.AwaitsSync == true)
            {
                (due ??= []).Add(partition);
            }
        }

        if (due is not null)
        {
            // A dictionary's enumeration costs as much as its largest size ever.
            _dueAt = _dueAt.ExceptBy(due, pair => pair.Key).ToDictionary();
        }

        return due;
    }

    public async ValueTask<bool> TryCheckpointAsync(
        PartitionId partition, ReplicaBinding binding, CancellationToken token)
    {
        try
        {
            return await binding.CheckpointAsync(token) == PeerError.None;
        }
        catch (IOException fault)
        {
            WorkerStatus.Fail($"partition {partition}: {fault.Message}");
            Log.CheckpointFailed(services.Logger, partition, fault.Message);
            return false;
        }
        catch (Exception defect) when (defect is not (OperationCanceledException or InvariantViolationException))
        {
            WorkerStatus.Fail($"partition {partition}: {defect.Message}");
            Log.CheckpointThrew(services.Logger, partition, defect);
            return false;
        }
    }
}
