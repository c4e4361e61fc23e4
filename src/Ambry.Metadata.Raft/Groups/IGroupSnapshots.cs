using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Fetches a shard's state from another member when the required log entries were compacted. The leader sends only a
/// small reference; the state is staged in the background. Thread safe.
/// </summary>
internal interface IGroupSnapshots
{
    /// <summary>
    /// Durably installs a staged state that is not newer than the reference. If there is none, ensures that staging is
    /// in progress and returns at once. Nothing is applied to the shard meanwhile. The leader waits for the swap, which
    /// takes a fraction of a second.
    /// </summary>
    /// <returns>The installed snapshot, which is newer than the previous state; null if nothing is staged
    /// yet.</returns>
    ValueTask<InstalledSnapshot?> TryInstallAsync(SnapshotReference reference, CancellationToken token);

    /// <summary>
    /// The snapshot that a shard's current folder was built from, or null. Used when a group opens with its state ahead
    /// of its log, after a crash between the swap and the log reset.
    /// </summary>
    ValueTask<InstalledSnapshot?> FindInstalledAsync(int shard, CancellationToken token);
}

/// <summary>The message that a leader sends in place of compacted log entries.</summary>
/// <param name="Index">An index that the leader has applied. Replication continues after it.</param>
/// <param name="Source">The leader.</param>
internal sealed record SnapshotReference(
    int Shard, long Index, long Term, DataNodeId Source, IReadOnlyList<DataNodeId> Members);
