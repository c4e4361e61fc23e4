namespace Ambry.Protocol;

/// <summary>
/// The first phase of a pull: requests the records after these positions. One request covers partitions that two nodes
/// share.
/// </summary>
/// <param name="Requester">The requesting node, whose durable positions count towards purging tombstones.</param>
/// <param name="Positions">At most <see cref="PeerLimits.MaxPartitionsPerRequest"/>.</param>
/// <param name="MaxEntries">Over all partitions, 1 to <see cref="PeerLimits.MaxEntriesPerResponse"/>.</param>
public sealed record ReplicaMetadataRequest(
    DataNodeId Requester, IReadOnlyList<ReplicaPosition> Positions, int MaxEntries);

/// <param name="Next">The position at which to resume.</param>
/// <param name="Durable">Everything up to here is durable at the requester; never beyond
/// <paramref name="Next"/>.</param>
public readonly record struct ReplicaPosition(PartitionId Partition, FindToken Next, FindToken Durable);

/// <param name="Error">An error of the whole request, in which case there are no partitions.</param>
/// <param name="Partitions">One per requested partition, in request order.</param>
public sealed record ReplicaMetadataResponse(PeerError Error, IReadOnlyList<ReplicaChanges> Partitions);

/// <summary>One replica's records after a position.</summary>
/// <param name="Error">An error of this partition, in which case only <paramref name="Partition"/> is valid.</param>
/// <param name="Next">The next position in the responding store. It has another incarnation if the store was replaced,
/// and precedes the requested position if the store lost its tail.</param>
/// <param name="LastLsn">The newest record that this replica has acknowledged; beyond <paramref name="Next"/> if there
/// is more.</param>
/// <param name="LagBytes">About how many bytes of records lie between <paramref name="Next"/> and the end.</param>
/// <param name="Entries">Only durable records, in LSN order.</param>
public sealed record ReplicaChanges(
    PartitionId Partition,
    PeerError Error,
    FindToken Next,
    long LastLsn,
    long LagBytes,
    IReadOnlyList<StoreEntry> Entries)
{
    /// <summary>
    /// Whether the replica is still catching up. Its records are valid, but the absence of a record proves nothing.
    /// </summary>
    public bool IsCatchingUp { get; init; }
}
