using Ambry.Protocol;

namespace Ambry.Replication.Fragments;

/// <summary>
/// Advances the checks that draining replicas wait for, in turn. A check with a problem rests until its replica asks
/// again whether it is drained. One caller at a time.
/// </summary>
internal sealed class ConversionChecker(ReplicationServices services, Action<BlobId> onDamaged)
{
    /// <summary>Takes one step of each check, and returns how many advanced.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int advanced = 0;
        foreach (PartitionId partition in services.Unchecked.TakeAll())
        {
            if (services.Find(partition)?.Check is { Status.Passed: false } check
                && await check.StepAsync(onDamaged, token))
            {
                advanced++;
                services.Unchecked.Add(partition);
            }
        }

        return advanced;
    }
}
