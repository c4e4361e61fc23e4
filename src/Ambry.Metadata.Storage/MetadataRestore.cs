using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Storage.Snapshots;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage;

/// <summary>How a backup is restored. Immutable.</summary>
public sealed record MetadataRestoreOptions
{
    /// <summary>
    /// The required shard count; null accepts any. A restore cannot change it, because it determines key placement.
    /// </summary>
    public int? ShardCount { get; init; }

    /// <summary>Bytes of one segment of the node log.</summary>
    public int LogSegmentBytes { get; init; } = new MetadataOptions().LogSegmentBytes;

    /// <summary>Leaves out versions, uploads, references and all that undo keeps.</summary>
    public bool OmitsObjects { get; init; }

    /// <summary>Called for each setting before it can be used. An exception aborts the restore.</summary>
    public Action<Setting>? CheckSetting { get; init; }

    /// <summary>Called for each setting that <see cref="CheckSetting"/> has not refused.</summary>
    public Action<Setting>? OnSetting { get; init; }

    /// <summary>The options of the store that <see cref="Amend"/> receives.</summary>
    public MetadataOptions Store { get; init; } = new();

    /// <summary>May change the restored store before its folder becomes usable. An exception aborts.</summary>
    public Func<ShardedMetadataStore, RestorePoint, Task>? Amend { get; init; }
}

/// <summary>The result of a restore.</summary>
/// <param name="Name">The metadata store's name; null if none was given.</param>
/// <param name="Items">The number of items in the backup.</param>
/// <param name="NewestIndex">New versions continue above this index.</param>
/// <param name="DeletionsDropped">Queued blob deletions that were left to the garbage scan.</param>
/// <param name="ReferencesAdded">References created during the backup that their reference sets lacked.</param>
public sealed record RestoreSummary(
    DateTimeOffset CreatedAt,
    string? Name,
    Guid? StoreId,
    int Shards,
    long Items,
    long NewestIndex,
    long DeletionsDropped,
    long ReferencesAdded)
{
    /// <summary>Every shard has its changes up to this time. Replicas may end at different times.</summary>
    public DateTimeOffset CompleteUntil { get; init; } = CreatedAt;
}

/// <summary>
/// Restores a backup into a metadata folder, offline. One replica starts from the folder, alone or as the first of
/// several; the others join with empty folders. A marker prevents opening the folder until everything is verified and
/// durable.
/// </summary>
public static class MetadataRestore
{
    /// <exception cref="MetadataRestoreException">The folder is in use, or the backup is damaged, is truncated or has
    /// another shard count.</exception>
    /// <exception cref="IOException">The disk or the stream failed.</exception>
    public static ValueTask<RestoreSummary> ToFolderAsync(
        IDisk disk,
        string folder,
        Stream source,
        MetadataRestoreOptions options,
        TimeProvider time,
        ILoggerFactory logs,
        CancellationToken token) =>
        RunAsync(disk, folder, run => run.ReadAsync(source, token), options, time, logs, token);

    /// <param name="read">Reads the source into the run.</param>
    internal static async ValueTask<RestoreSummary> RunAsync(
        IDisk disk,
        string folder,
        Func<RestoreRun, ValueTask<RestoreSummary>> read,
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
            var summary = await read(run).ConfigureAwait(false);
            await target.CompleteAsync(summary, options, time, logger, token).ConfigureAwait(false);
            if (options.Amend is { } amend)
            {
                var opening = options.Store with
                {
                    ShardCount = summary.Shards,
                    LogSegmentBytes = options.LogSegmentBytes,
                    IsRestoring = true,
                };
                await using var store = await LocalMetadataStore.OpenAsync(disk, folder, opening, time, logs, token)
                    .ConfigureAwait(false);
                await amend(store, run.Point).ConfigureAwait(false);
            }

            await target.EndAsync(token).ConfigureAwait(false);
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
