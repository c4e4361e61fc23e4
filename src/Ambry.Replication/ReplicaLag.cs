using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>The lag of one local replica behind one peer, as of the peer's last response. Immutable.</summary>
/// <param name="Pulled">Everything up to here has been applied.</param>
/// <param name="Durable">Everything up to here survives a power cut.</param>
/// <param name="PeerLastLsn">The peer's newest record; null before it answered.</param>
/// <param name="LagBytes">About how many bytes of records are still to come.</param>
/// <param name="LagSeconds">How long the replica has been behind; 0 when in sync.</param>
/// <param name="LastContact">When the peer last answered for this partition; null before it did.</param>
/// <param name="LastError">The peer's last error, or why nothing could be applied here.</param>
/// <param name="CorruptItems">Gaps: blobs skipped because this peer's copy was unusable.</param>
/// <param name="IsPaused">The operator stopped pulling from the peer's data centre.</param>
public sealed record ReplicaLag(
    PartitionId Partition,
    DataNodeId Peer,
    DataCenterId DataCenter,
    FindToken Pulled,
    FindToken Durable,
    long? PeerLastLsn,
    long LagBytes,
    double LagSeconds,
    DateTimeOffset? LastContact,
    PeerError LastError,
    int CorruptItems,
    bool IsPaused)
{
    /// <summary>Whether the peer's node or replica failed the last request. The other figures are then old.</summary>
    public bool IsPeerSilent { get; init; }
}
