using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Persists the tokens of all replicas periodically, and immediately if a replica needs only a disk sync to be in sync.
/// One caller at a time.
/// </summary>
internal sealed class Checkpointer(ReplicationServices services, Func<IEnumerable<ReplicaSyncState>> syncStates)
{
    private readonly Dictionary<PartitionId, TimeSpan> _nextAt = [];

    /// <summary>Checkpoints the replicas that are due and returns their number.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int written = 0;
        foreach (ReplicaSyncState sync in syncStates())
        {
            if (sync.Bound is { } binding && IsDue(sync.Partition, binding))
            {
                bool isDone = await TryCheckpointAsync(sync.Partition, binding, token);
                TimeSpan pause = isDone ? services.Options.CheckpointInterval : services.Backoff.After(1);
                _nextAt[sync.Partition] = services.Now + pause;
                written += isDone ? 1 : 0;
            }
        }

        return written;
    }

    /// <summary>Checkpoints all replicas, due or not.</summary>
    public async ValueTask RunAllAsync(CancellationToken token)
    {
        foreach (ReplicaSyncState sync in syncStates())
        {
            if (sync.Bound is { } binding)
            {
                await TryCheckpointAsync(sync.Partition, binding, token);
            }
        }
    }

    private bool IsDue(PartitionId partition, ReplicaBinding binding)
    {
        if (!_nextAt.TryGetValue(partition, out TimeSpan at))
        {
            _nextAt[partition] = services.Now + services.Backoff.Spread(services.Options.CheckpointInterval);
            return false;
        }

        return services.Now >= at || binding.Pulls.Any(pull => pull.AwaitsSync);
    }

    private async ValueTask<bool> TryCheckpointAsync(
        PartitionId partition, ReplicaBinding binding, CancellationToken token)
    {
        try
        {
            return await binding.CheckpointAsync(token) == PeerError.None;
        }
        catch (IOException fault)
        {
            Log.CheckpointFailed(services.Logger, partition, fault.Message);
            return false;
        }
        catch (Exception defect) when (defect is not (OperationCanceledException or InvariantViolationException))
        {
            Log.CheckpointThrew(services.Logger, partition, defect);
            return false;
        }
    }
}
