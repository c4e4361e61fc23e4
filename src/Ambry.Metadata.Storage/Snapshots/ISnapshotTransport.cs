using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Reads shard snapshots from other Raft members. An unresponsive node gives Unavailable; an exception means a bug or
/// cancellation. Thread safe.
/// </summary>
internal interface ISnapshotTransport
{
    /// <summary>Makes the node take a snapshot and pin it while it is read.</summary>
    /// <param name="mustBeCurrent">The snapshot must include every change acknowledged before the call.</param>
    ValueTask<SnapshotOpened> OpenAsync(
        DataNodeId from, int shard, bool mustBeCurrent, CancellationToken token);

    /// <summary>Reads the items after a key (empty for the start); none at the end. A read may be repeated.</summary>
    ValueTask<SnapshotPage> ReadAsync(
        DataNodeId from, Guid session, ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token);

    /// <summary>Releases the snapshot, which would otherwise expire.</summary>
    ValueTask CloseAsync(DataNodeId from, Guid session, CancellationToken token);

    /// <summary>Makes a shard's leader begin a <see cref="ShardHold"/>. Release 0.4.0 answers BadRequest.</summary>
    ValueTask<SnapshotOpened> HoldAsync(DataNodeId from, int shard, CancellationToken token);

    /// <inheritdoc cref="IShardHold.ResumeAsync"/>
    ValueTask<bool> ResumeAsync(DataNodeId from, Guid session, CancellationToken token);
}

/// <param name="At">The snapshot's last log entry.</param>
internal readonly record struct SnapshotOpened(SnapshotError Error, Guid Session, InstalledSnapshot At)
{
    public static SnapshotOpened Refused(SnapshotError error) => new(error, Guid.Empty, default);
}

internal readonly record struct SnapshotPage(SnapshotError Error, IReadOnlyList<ShardItem> Items)
{
    public static SnapshotPage Refused(SnapshotError error) => new(error, []);
}
