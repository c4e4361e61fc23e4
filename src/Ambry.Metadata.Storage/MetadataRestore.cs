using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Storage.Snapshots;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage;

/// <summary>How a backup is restored. Immutable.</summary>
public sealed record MetadataRestoreOptions
{
    /// <summary>The number of shards it has to have; null takes any. It cannot be changed on the way: keys were placed
    /// by it.</summary>
    public int? ShardCount { get; init; }

    /// <summary>Bytes of one segment of the node log.</summary>
    public int LogSegmentBytes { get; init; } = new MetadataOptions().LogSegmentBytes;

    /// <summary>Told of each setting, before it is of any use. What it throws ends the restore.</summary>
    public Action<Setting>? CheckSetting { get; init; }
}

/// <summary>What was restored.</summary>
/// <param name="Name">What the mapping was called; null when it was not said.</param>
/// <param name="Items">Of the backup.</param>
/// <param name="NewestIndex">Versions go on rising behind it.</param>
/// <param name="DeletionsDropped">Blobs that were to be deleted, and are left to the search for orphans.</param>
/// <param name="ReferencesAdded">Those who came to share a blob during the backup, and whom its holder set
/// lacked.</param>
public sealed record RestoreSummary(
    DateTimeOffset CreatedAt,
    string? Name,
    Guid? StoreId,
    int Shards,
    long Items,
    long NewestIndex,
    long DeletionsDropped,
    long ReferencesAdded);

/// <summary>
/// Makes the folder of a mapping out of a backup, while nothing serves it. One member starts from the folder, alone or
/// as the first of several; others are added to it, with empty folders. Until everything is checked and durable a mark
/// in the folder keeps it from being opened.
/// </summary>
public static class MetadataRestore
{
    /// <exception cref="MetadataRestoreException">The folder is in use, the backup is damaged, cut off, or has another
    /// number of shards.</exception>
    /// <exception cref="IOException">The disk or the stream failed.</exception>
    public static async ValueTask<RestoreSummary> ToFolderAsync(
        IDisk disk,
        string folder,
        Stream source,
        MetadataRestoreOptions options,
        TimeProvider time,
        ILoggerFactory logs,
        CancellationToken token)
    {
        var logger = logs.CreateLogger(nameof(MetadataRestore));
        var target = new RestoreFolder(disk, folder);
        await target.BeginAsync(token).ConfigureAwait(false);
        bool isDone = false;
        try
        {
            var run = new RestoreRun(disk, folder, options, time, logger);
            var summary = await run.ReadAsync(source, token).ConfigureAwait(false);
            await target.EndAsync(summary, options, time, logger, token).ConfigureAwait(false);
            isDone = true;
            SnapshotLog.Restored(logger, summary.Shards, summary.Items, folder);
            return summary;
        }
        catch (CorruptRecordException damage)
        {
            throw new MetadataRestoreException($"{damage.Message} Nothing was restored.", damage);
        }
        finally
        {
            if (!isDone)
            {
                await target.TryClearAsync(logger).ConfigureAwait(false);
            }
        }
    }
}
