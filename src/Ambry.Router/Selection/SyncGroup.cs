using Ambry.ClusterMap;

namespace Ambry.Router;

/// <summary>
/// The partitions whose local replicas are on the same disks. Each has its own log, and one sync covers one log, so
/// concurrent small blobs go to one of them at a time. The load of the disks stays the same. <see cref="Gate"/> guards
/// everything but <see cref="Leave"/>.
/// </summary>
internal sealed class SyncGroup
{
    /// <summary>Up to this size a sync costs more than the blob's bytes do.</summary>
    public const int BlobBytesMax = 64 * 1024;

    /// <summary>After this many blobs, the group moves on to another partition, so that all fill evenly.</summary>
    public const int BlobsInARow = 256;

    private int _writing;
    private int _blobs;

    /// <summary>Taken under a chooser's lock.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The chooser's index of the partition in use.</summary>
    public int Current { get; private set; }

    /// <summary>Whether a blob is being written that the next one can share a sync with.</summary>
    public bool IsOpen => Volatile.Read(ref _writing) > 0 && _blobs < BlobsInARow;

    /// <summary>Returns the group of each partition.</summary>
    public static SyncGroup[] Of(Partition[] partitions)
    {
        var groups = new Dictionary<string, SyncGroup>();
        return Array.ConvertAll(partitions, partition =>
        {
            var each = partition.LocalReplicas.Select(replica => $"{replica.Node} {replica.MountPath}")
                .Append(partition.ServesFragments ? "coded" : $"{partition.Tier}");
            string disks = string.Join('\n', each.Order(StringComparer.Ordinal));
            return groups.TryGetValue(disks, out SyncGroup? group) ? group : groups[disks] = new SyncGroup();
        });
    }

    /// <summary>Begins a new row of blobs.</summary>
    public void MoveTo(int partition) => (Current, _blobs) = (partition, 0);

    /// <summary>Counts a blob for the current partition until <see cref="Leave"/>.</summary>
    public void Enter()
    {
        _blobs++;
        Interlocked.Increment(ref _writing);
    }

    public void Leave() => Interlocked.Decrement(ref _writing);
}
