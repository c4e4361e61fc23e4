using Ambry.Disks;
using Ambry.Log;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// The target folder of a restore. The marker file <c>restoring</c> exists from before the first shard until after the
/// manifest, so an interrupted restore is never opened as a store and can be restarted.
/// </summary>
internal sealed class RestoreFolder(IDisk disk, string folder)
{
    public const string Mark = "restoring";

    private const string LogFolder = "log";
    private const string LockFile = "lock";

    private readonly string _mark = $"{folder}/{Mark}";

    public static string ShardFolder(string folder, int shard) => $"{folder}/shard-{shard:D4}";

    /// <exception cref="MetadataRestoreException">Something else is in the folder.</exception>
    public async ValueTask BeginAsync(CancellationToken token)
    {
        disk.CreateDirectory(folder);
        if (disk.FileExists(_mark))
        {
            await ClearAsync(token).ConfigureAwait(false);
        }

        if (disk.ListFiles(folder).Any(name => name != LockFile) || ListFolders().Any())
        {
            throw new MetadataRestoreException($"{folder} is not empty: a backup is restored into a new folder only.");
        }

        using (var mark = disk.Open(_mark, create: true))
        {
            await mark.SyncAsync(token).ConfigureAwait(false);
        }

        for (string path = folder; path.Length > 0; path = Parent(path))
        {
            await disk.SyncDirectoryAsync(path, token).ConfigureAwait(false);
        }

        await disk.SyncDirectoryAsync("", token).ConfigureAwait(false);
    }

    /// <summary>
    /// Called when the shards are complete. Starts the log after all their indexes, like a truncated single-process
    /// log, so versions keep increasing.
    /// </summary>
    public async ValueTask CompleteAsync(
        RestoreSummary summary,
        MetadataRestoreOptions options,
        TimeProvider time,
        ILogger logger,
        CancellationToken token)
    {
        var logOptions = new AppendLogOptions
        {
            SegmentBytes = options.LogSegmentBytes,
            FirstSegmentBytes = MetadataOptions.FirstLogSegmentBytes,
            FirstLsn = summary.NewestIndex + 1,
        };
        var log = await AppendLog.OpenAsync(disk, $"{folder}/{LogFolder}", logOptions, time, logger, token)
            .ConfigureAwait(false);
        await log.DisposeAsync().ConfigureAwait(false);
        await new RestoreMark(options.CheckSetting is not null).WriteAsync(disk, folder, token).ConfigureAwait(false);
        await MetadataManifest.CreateAsync(disk, folder, summary.Shards, token).ConfigureAwait(false);
    }

    /// <summary>Makes the folder usable.</summary>
    public async ValueTask EndAsync(CancellationToken token)
    {
        disk.Delete(_mark);
        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
    }

    /// <summary>Empties the folder as far as possible, removing the marker last.</summary>
    public async ValueTask TryClearAsync(ILogger logger)
    {
        try
        {
            await ClearAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (IOException fault)
        {
            SnapshotLog.ImportLeft(logger, folder, fault);
        }
    }

    private async ValueTask ClearAsync(CancellationToken token)
    {
        foreach (string name in ListFolders())
        {
            string path = $"{folder}/{name}";
            foreach (string file in disk.ListFiles(path))
            {
                disk.Delete($"{path}/{file}");
            }

            disk.DeleteDirectory(path);
        }

        disk.Delete($"{folder}/{RestoreMark.FileName}");
        disk.Delete($"{folder}/{RestoreMark.FileName}.tmp");
        disk.Delete($"{folder}/{MetadataManifest.FileName}");
        disk.Delete($"{folder}/{MetadataManifest.FileName}.tmp");
        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
        disk.Delete(_mark);
        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
    }

    /// <summary>The root of an ext4 volume is never empty.</summary>
    private IEnumerable<string> ListFolders() => disk.ListDirectories(folder).Where(name => name != "lost+found");

    private static string Parent(string path) =>
        path.LastIndexOf('/') is var slash and >= 0 ? path[..slash] : "";
}
