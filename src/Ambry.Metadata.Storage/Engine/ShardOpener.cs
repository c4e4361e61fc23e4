using Ambry.Log;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>The open files of a shard at their last commit.</summary>
internal sealed record OpenedShard(PageFile Pages, LeafStore Store, LeafDirectory Directory)
{
    public bool WasRebuilt { get; init; }

    public bool IsDamaged { get; init; }

    public bool Close()
    {
        Store.Dispose();
        Pages.Dispose();
        return true;
    }
}

/// <summary>
/// Opens a shard's files at their last commit. It replaces damaged files with empty ones only if the log can replay
/// everything. Stateless.
/// </summary>
internal static class ShardOpener
{
    /// <exception cref="MetadataLostException">Entries between the files and the log are missing.</exception>
    public static async ValueTask<OpenedShard> OpenOrRebuildAsync(
        ShardFiles files, EngineThread thread, long oldestReplayableIndex, ILogger logger, CancellationToken token)
    {
        OpenedShard? opened = null;
        Exception? damage = null;
        bool isMarkedCorrupt = files.IsMarkedCorrupt;
        bool isReplayable = IsReplayable(0, oldestReplayableIndex);
        if (!isMarkedCorrupt || !isReplayable)
        {
            try
            {
                opened = await OpenFilesAsync(files, thread, token).ConfigureAwait(false);
            }
            catch (Exception fault) when (IsDamage(fault))
            {
                damage = fault;
            }
        }

        if (isMarkedCorrupt && opened is not null)
        {
            // One damaged leaf must not make the other leaves unreadable.
            EngineLog.OpenedDamaged(logger, files.Name, oldestReplayableIndex);
            opened = opened with { IsDamaged = true };
        }

        if (opened is null)
        {
            // Damaged files are the only copy unless the log can replace them.
            RequireReplayable(files, 0, oldestReplayableIndex, damage);
            EngineLog.Rebuilding(logger, files.Name, damage);
            await files.DropAsync(token).ConfigureAwait(false);
            opened = await OpenFilesAsync(files, thread, token).ConfigureAwait(false) with { WasRebuilt = true };
        }

        try
        {
            RequireReplayable(files, opened.Store.FlushedIndex, oldestReplayableIndex, damage);
            return opened;
        }
        catch
        {
            await thread.RunAsync(opened.Close, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns whether a fault proves that the file is damaged. A device error does not.</summary>
    public static bool IsDamage(Exception fault) =>
        fault is CorruptRecordException or not (IOException or OperationCanceledException or OutOfMemoryException);

    private static async ValueTask<OpenedShard> OpenFilesAsync(
        ShardFiles files, EngineThread thread, CancellationToken token)
    {
        var pages = await files.OpenAsync(token).ConfigureAwait(false);
        try
        {
            return await thread.RunAsync(
                () => new OpenedShard(pages, LeafStore.Open(pages, out var directory), directory), token)
                .ConfigureAwait(false);
        }
        catch
        {
            pages.Dispose();
            throw;
        }
    }

    private static bool IsReplayable(long flushedIndex, long oldestReplayableIndex) =>
        flushedIndex + 1 >= oldestReplayableIndex;

    private static void RequireReplayable(
        ShardFiles files, long flushedIndex, long oldestReplayableIndex, Exception? damage)
    {
        if (IsReplayable(flushedIndex, oldestReplayableIndex))
        {
            return;
        }

        string message = $"{files.Name} is damaged or lost: it holds index {flushedIndex}, and the log begins at "
            + $"{oldestReplayableIndex}, too late to make up for that. Nothing was removed. Copy the folder, then "
            + "restore a backup of the metadata store, or make it anew (docs/operations/backup.md).";
        throw damage is null ? new MetadataLostException(message) : new MetadataLostException(message, damage);
    }
}
