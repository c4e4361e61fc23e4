namespace Ambry.Protocol;

/// <summary>
/// Asks a node which of its replicas have changed, so that a pull names only those. Its size does not depend on the
/// number of partitions.
/// </summary>
/// <param name="Since">The mark of the node's last answer; the default for none.</param>
public sealed record ChangedPartitionsRequest(DataNodeId Requester, ChangeMark Since);

/// <summary>A position in a node's sequence of changes.</summary>
/// <param name="Epoch">New at every start of the node.</param>
public readonly record struct ChangeMark(Guid Epoch, long Count);

/// <param name="Error">BadRequest from a node that does not know the request.</param>
/// <param name="Mark">The answer covers every change up to here.</param>
/// <param name="Partitions">At most <see cref="PeerLimits.MaxChangedPartitions"/>; null if any may have
/// changed.</param>
public sealed record ChangedPartitionsResponse(
    PeerError Error, ChangeMark Mark = default, IReadOnlyList<PartitionId>? Partitions = null);
