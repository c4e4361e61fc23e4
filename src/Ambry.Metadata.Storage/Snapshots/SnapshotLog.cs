using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Log messages of snapshots, imports and backups: event ids 5300 to 5399.</summary>
internal static partial class SnapshotLog
{
    [LoggerMessage(5300, LogLevel.Warning, "Import into {Folder}: it could not be removed; the next opening does.")]
    public static partial void ImportLeft(ILogger logger, string folder, Exception fault);

    [LoggerMessage(5301, LogLevel.Warning, "Import into {Folder}: closing LiteDB reported a fault.")]
    public static partial void ImportCloseFault(ILogger logger, string folder, Exception fault);

    [LoggerMessage(5310, LogLevel.Information, "Shard {Folder}: its state was replaced by the one at index {Index}.")]
    public static partial void Swapped(ILogger logger, string folder, long index);

    [LoggerMessage(5311, LogLevel.Warning, "Shard {Folder}: readers did not leave in time; its state is kept for now.")]
    public static partial void SwapDeferred(ILogger logger, string folder);

    [LoggerMessage(5312, LogLevel.Error, "Shard {Folder}: replacing its state failed; it has stopped.")]
    public static partial void SwapFailed(ILogger logger, string folder, Exception fault);

    [LoggerMessage(5313, LogLevel.Warning, "Shard {Folder}: left-overs could not be removed; the next opening does.")]
    public static partial void LeftOver(ILogger logger, string folder, Exception fault);

    [LoggerMessage(5314, LogLevel.Information, "Shard {Folder}: removed what an interrupted import left.")]
    public static partial void LeftOverRemoved(ILogger logger, string folder);

    [LoggerMessage(
        5315, LogLevel.Error,
        "Shard {Folder}: its copy here is damaged or lost, and the log cannot make up for it; it is fetched from "
        + "another member. The current copy stays until then.")]
    public static partial void OpenedLost(ILogger logger, string folder, Exception fault);

    [LoggerMessage(5320, LogLevel.Information, "Shard {Shard}: a snapshot at index {Index} is being read.")]
    public static partial void SessionOpened(ILogger logger, int shard, long index);

    [LoggerMessage(5321, LogLevel.Information, "Shard {Shard}: the unused snapshot is released.")]
    public static partial void SessionIdle(ILogger logger, int shard);

    [LoggerMessage(5322, LogLevel.Warning, "Shard {Shard}: no snapshot can be taken now.")]
    public static partial void TakeFailed(ILogger logger, int shard, Exception fault);

    [LoggerMessage(5323, LogLevel.Error, "Shard {Shard}: a page of a snapshot cannot be read.")]
    public static partial void ReadFailed(ILogger logger, int shard, Exception fault);

    [LoggerMessage(5324, LogLevel.Information, "The cut of all shards is repeated: {Cause}")]
    public static partial void CutRepeated(ILogger logger, string cause);

    [LoggerMessage(5330, LogLevel.Information, "Shard {Shard}: its state is pulled from {Node}, at index {Index}.")]
    public static partial void PullBegun(ILogger logger, int shard, DataNodeId node, long index);

    [LoggerMessage(5331, LogLevel.Information, "Shard {Shard}: pulled {Items} items, {Bytes} bytes, from {Node}.")]
    public static partial void PullDone(ILogger logger, int shard, long items, long bytes, DataNodeId node);

    [LoggerMessage(5332, LogLevel.Warning, "Shard {Shard}: pulling its state failed; it is tried again when asked.")]
    public static partial void PullFailed(ILogger logger, int shard, Exception fault);

    [LoggerMessage(
        5333, LogLevel.Information,
        "Shard {Shard}: {Node} answers {Error}; pulling goes on or begins anew.")]
    public static partial void PullRetried(ILogger logger, int shard, DataNodeId node, SnapshotError error);

    [LoggerMessage(5340, LogLevel.Information, "Backup: {Shards} shards, {Items} items, {Bytes} bytes.")]
    public static partial void BackedUp(ILogger logger, int shards, long items, long bytes);

    [LoggerMessage(5341, LogLevel.Information, "Restored {Shards} shards, {Items} items, into {Folder}.")]
    public static partial void Restored(ILogger logger, int shards, long items, string folder);

    [LoggerMessage(5342, LogLevel.Warning, "Backup: shard {Shard} begins anew, its snapshot is gone.")]
    public static partial void BackupShardAgain(ILogger logger, int shard, Exception fault);
}
