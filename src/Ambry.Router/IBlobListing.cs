using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// Lists a cluster's blobs by partition, as replicas report them, for comparing blobs with keys. A replica may lack
/// blobs or deletes, so a listing yields candidates, never proof. Thread safe.
/// </summary>
public interface IBlobListing
{
    /// <summary>In order of their numbers.</summary>
    IReadOnlyList<PartitionId> Partitions { get; }

    /// <summary>The replicas that are readable now, with local in-sync ones first.</summary>
    IReadOnlyList<DataNodeId> ReplicasOf(PartitionId partition);

    /// <summary>The fewest replicas that can supply a blob: k if the partition has only fragments, else 1.</summary>
    int ReplicasNeededFor(PartitionId partition);

    /// <summary>
    /// Lists a replica's blobs after a position, in its log order. A blob that exists throughout a scan appears at
    /// least once, and may repeat after a repair, move or undelete. A replica that was replaced meanwhile is read from
    /// its start.
    /// </summary>
    /// <param name="maxRecords">1 to <see cref="PeerLimits.MaxEntriesPerResponse"/>. A page may have fewer blobs or
    /// none, because updates are records too.</param>
    ValueTask<BlobListPage> ReadAsync(BlobListPosition after, int maxRecords, CancellationToken token);
}

/// <summary>A position in one replica's blob listing, valid for the lifetime of its store.</summary>
public readonly record struct BlobListPosition(PartitionId Partition, DataNodeId Node, FindToken Token)
{
    public static BlobListPosition Start(PartitionId partition, DataNodeId node) =>
        new(partition, node, FindToken.Start);
}

/// <param name="Blobs">The blobs not deleted within this page; empty after an error.</param>
/// <param name="Next">The position of the next page.</param>
/// <param name="LastLsn">The replica's newest record. A scan that reaches this LSN's initial value has seen every blob
/// that existed at its start.</param>
public sealed record BlobListPage(
    RouterError Error, IReadOnlyList<BlobListItem> Blobs, BlobListPosition Next, long LastLsn);

/// <param name="SizeBytes">The size of the blob's own content; for a composite, of its part list. A fragment
/// replica rounds it up to a multiple of k.</param>
/// <param name="ExpiresAt">Null for never.</param>
public readonly record struct BlobListItem(
    BlobId Id, DateTimeOffset CreatedAt, int SizeBytes, DateTimeOffset? ExpiresAt);
