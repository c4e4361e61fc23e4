using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Brings a shard's state from another member when the log that leads to it is gone. What the leader sends is a small
/// reference; the state itself is staged in the background. Thread safe.
/// </summary>
internal interface IGroupSnapshots
{
    /// <summary>
    /// Swaps the shard's state for one that is staged and not newer than the reference, durably; without one, sees to
    /// it
    /// that staging goes on and answers at once. Nothing is applied to the shard meanwhile. Swapping takes a fraction
    /// of
    /// a second: the leader waits.
    /// </summary>
    /// <returns>What the state now is; null when nothing is staged yet. It is newer than the shard's own was.</returns>
    ValueTask<InstalledSnapshot?> TryInstallAsync(SnapshotReference reference, CancellationToken token);

    /// <summary>
    /// What a shard's present folder was made from; null when it was not made from a snapshot. Asked when a group opens
    /// whose state is ahead of its log: a stop came between swapping the state and resetting the log.
    /// </summary>
    ValueTask<InstalledSnapshot?> FindInstalledAsync(int shard, CancellationToken token);
}

/// <summary>What a leader sends in place of log entries that it no longer has.</summary>
/// <param name="Index">An entry that the leader had applied: what it sends next follows it.</param>
/// <param name="Source">The leader.</param>
internal sealed record SnapshotReference(
    int Shard, long Index, long Term, DataNodeId Source, IReadOnlyList<DataNodeId> Members);
