using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Reads snapshots of shards on other members. A node that does not answer is a value, Unavailable; an exception is a
/// defect or cancellation. Thread safe.
/// </summary>
internal interface ISnapshotTransport
{
    /// <summary>Has the node take a snapshot and hold it for as long as it is read.</summary>
    /// <param name="mustBeCurrent">It has to have everything that was answered before the call.</param>
    ValueTask<SnapshotOpened> OpenAsync(
        DataNodeId from, int shard, bool mustBeCurrent, CancellationToken token);

    /// <summary>The items behind a key (empty for the first); none at the end. May be asked again.</summary>
    ValueTask<SnapshotPage> ReadAsync(
        DataNodeId from, Guid session, ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token);

    /// <summary>Lets the snapshot go; it goes by itself after a while.</summary>
    ValueTask CloseAsync(DataNodeId from, Guid session, CancellationToken token);
}

/// <param name="At">The last log entry in it.</param>
internal readonly record struct SnapshotOpened(SnapshotError Error, Guid Session, InstalledSnapshot At)
{
    public static SnapshotOpened Refused(SnapshotError error) => new(error, Guid.Empty, default);
}

internal readonly record struct SnapshotPage(SnapshotError Error, IReadOnlyList<ShardItem> Items)
{
    public static SnapshotPage Refused(SnapshotError error) => new(error, []);
}
