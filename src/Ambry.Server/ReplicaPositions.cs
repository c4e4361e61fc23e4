using System.Collections.Concurrent;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Server;

/// <summary>A position that a replica's log has durably reached. No crash takes the log behind it.</summary>
/// <param name="IsOnlyCopy">Whether the partition had no other replica.</param>
public readonly record struct RecordedPosition(Guid Incarnation, long Lsn, bool IsOnlyCopy);

/// <summary>
/// The last known positions of a node's replicas. The host persists them outside the replicas' folders, so that opening
/// can tell a lost or rolled-back replica from a new one. Thread safe.
/// </summary>
public sealed class ReplicaPositions(IEnumerable<KeyValuePair<PartitionId, RecordedPosition>> recorded)
{
    private readonly ConcurrentDictionary<PartitionId, RecordedPosition> _positions = new(recorded);

    /// <summary>A copy, ordered by partition.</summary>
    public IReadOnlyList<KeyValuePair<PartitionId, RecordedPosition>> All =>
        [.. _positions.ToArray().OrderBy(entry => entry.Key.Value)];

    /// <summary>
    /// Whether a replica that lost records stays behind until complete peers have refilled it. False accepts the loss.
    /// </summary>
    public bool RefusesLoss { get; init; }

    /// <summary>Whether a damaged replica is salvaged when it opens, because its loss is accepted.</summary>
    public bool Salvages { get; init; }

    public void Forget(PartitionId partition) => _positions.TryRemove(partition, out _);

    /// <summary>Whether this node has held data, and only in older partitions.</summary>
    internal bool Precede(PartitionId partition) =>
        _positions.All(entry => entry.Key.Value < partition.Value) && _positions.Any(entry => entry.Value.Lsn > 0);

    /// <summary>Forgets a position that was recorded before a recoding switched to this complete store.</summary>
    internal void OnRecoded(BlobStore store)
    {
        if (Find(store.PartitionId) is { } known && known.Incarnation != store.IncarnationId)
        {
            Forget(store.PartitionId);
        }
    }

    internal RecordedPosition? Find(PartitionId partition) =>
        _positions.TryGetValue(partition, out RecordedPosition position) ? position : null;

    /// <summary>Records the stores that opened, and forgets the replicas that the layout no longer has.</summary>
    internal void Update(HostedSet hosted)
    {
        foreach (PartitionId gone in _positions.Keys.Where(partition => !hosted.Replicas.ContainsKey(partition)))
        {
            Forget(gone);
        }

        foreach (HostedReplica replica in hosted.Replicas.Values)
        {
            if (replica.Store is { } store && !replica.IsDamaged)
            {
                _positions[replica.Partition] = new(store.IncarnationId, store.SyncedLsn, !replica.HasPeers);
            }
            else if (replica.HasPeers && Find(replica.Partition) is { } known)
            {
                _positions[replica.Partition] = known with { IsOnlyCopy = false };
            }
        }
    }

    /// <summary>Describes what a running store lacks; null if it has reached its position.</summary>
    /// <param name="hasNewDescriptor">A salvage has changed its incarnation, and kept its LSNs.</param>
    internal string? FindLoss(BlobStore store, bool hasNewDescriptor) => Find(store.PartitionId) switch
    {
        _ when store.Status.State != StoreState.Running => null,
        { IsOnlyCopy: true } known when known.Incarnation != store.IncarnationId => "its folder holds another replica",
        { } known when (known.Incarnation == store.IncarnationId || hasNewDescriptor) && store.LastLsn < known.Lsn =>
            $"its log ends at record {store.LastLsn} and had reached {known.Lsn}",
        _ => null,
    };
}
