using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>Receives every record that replication writes to a store. Must be thread safe and return quickly.</summary>
public interface IReplicationObserver
{
    /// <summary>
    /// Called for each replicated record, in the peer's order for each partition and peer. A record may be reported
    /// again after a crash or failure.
    /// </summary>
    void OnReplicated(in ReplicationEvent replicated);
}

/// <param name="From">The peer it came from.</param>
/// <param name="Entry">The peer's entry, with the peer's LSN.</param>
public readonly record struct ReplicationEvent(PartitionId Partition, DataNodeId From, StoreEntry Entry);
