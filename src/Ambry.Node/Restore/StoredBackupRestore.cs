using Ambry.Log;
using Ambry.Metadata.Storage;
using Ambry.Node.MetadataStore;
using Ambry.Objects.Backups;
using Ambry.Router;

namespace Ambry.Node.Restore;

/// <summary>
/// Finds the backups on the data disks and restores the newest one that is intact. Every backup that it passes over is
/// reported. Used once.
/// </summary>
/// <param name="warn">Prints a line for the operator.</param>
internal sealed class StoredBackupRestore(OfflineBlobs blobs, Func<string, Task> warn)
{
    private const string NoBackup = "the data disks hold no backup of the metadata store. Restore a file with --file, "
        + "or rebuild the keys with 'ambryctl mapping rebuild'.";

    private readonly BackupSearch _search = new(blobs, blobs.Router);

    /// <summary>Returns one line for each backup, newest first.</summary>
    public async Task<string> ListAsync(CancellationToken token) =>
        (await FindAsync(token)).Backups is { Count: > 0 } backups
            ? string.Join('\n', backups.Select(BackupText.Of))
            : throw new IOException(NoBackup);

    /// <param name="named">The only backup to try; null for the newest.</param>
    /// <param name="restore">Restores a stream, and leaves nothing behind if it fails.</param>
    /// <exception cref="IOException">Nothing was restored.</exception>
    public async Task<RestoreSummary> RunAsync(
        string? named, Func<Stream, Task<RestoreSummary>> restore, CancellationToken token)
    {
        FoundBackups found = await FindAsync(token);
        foreach (StoredBackup backup in Choose(found, named))
        {
            try
            {
                await using Stream source = await new BackupBlobs(blobs.Router).OpenAsync(backup.BlobId, token);
                RestoreSummary summary = await restore(source);
                await WarnOfOthersAsync(found, backup, token);
                return summary;
            }
            catch (BlobReadException fault) when (fault.Error is not (RouterError.Corrupt or RouterError.NotFound))
            {
                throw new IOException(
                    $"the backup {backup.Blob} cannot be read now, and nothing was restored. {fault.Message} Start "
                    + "the data nodes that are down, or choose an older one of --list with --backup.",
                    fault);
            }
            catch (Exception fault) when (
                fault is BlobReadException or InvalidDataException
                    or MetadataRestoreException { InnerException: CorruptRecordException })
            {
                string cause = (fault is MetadataRestoreException ? fault.InnerException! : fault).Message;
                await warn(FormattableString.Invariant(
                    $"the backup {backup.Blob} of {backup.Label.TakenAt:u} is passed over. {cause}"));
            }
        }

        throw new IOException("no backup could be read, and nothing was restored. Start the data nodes that are down, "
            + "restore a file with --file, or rebuild the keys with 'ambryctl mapping rebuild'.");
    }

    /// <summary>Returns the newest backup that can be read now; null if there is none.</summary>
    public async Task<IndexedBackup?> FindNewestAsync(CancellationToken token)
    {
        foreach (StoredBackup backup in (await FindAsync(token)).Backups)
        {
            try
            {
                return await IndexedBackup.ReadAsync(
                    async () => await new BackupBlobs(blobs.Router).OpenAsync(backup.BlobId, token), token);
            }
            catch (Exception fault) when (fault is BlobReadException or InvalidDataException or CorruptRecordException)
            {
                await warn(FormattableString.Invariant(
                    $"the backup {backup.Blob} of {backup.Label.TakenAt:u} is passed over. {fault.Message}"));
            }
        }

        return null;
    }

    private IReadOnlyList<StoredBackup> Choose(FoundBackups found, string? named) => found switch
    {
        _ when named is not null => found.Backups.FirstOrDefault(backup => backup.Blob == named) is { } backup
            ? [backup]
            : throw new IOException($"the backup {named} was not found; --list prints the backups."),
        _ when !found.Unlisted.All(blobs.IsOnlyHere) => throw new IOException(
            "the newest backup may be on a partition that did not answer, so nothing was restored. Start the data "
            + "nodes, or choose one of --list with --backup."),
        { Backups: [], IsComplete: true } => throw new IOException(NoBackup),
        _ => found.Backups,
    };

    private async Task<FoundBackups> FindAsync(CancellationToken token)
    {
        FoundBackups found = await _search.RunAsync(token);
        foreach (string gap in blobs.Faults.Concat(BackupText.GapsOf(found)))
        {
            await warn(gap.TrimEnd('.') + ".");
        }

        return found;
    }

    private async Task WarnOfOthersAsync(FoundBackups found, StoredBackup restored, CancellationToken token)
    {
        if (!found.IsComplete)
        {
            await warn($"the backup {restored.Blob} is restored, but the search may have missed a newer one.");
        }

        // A store that was started empty by mistake has the newest backups, but not the wanted ones.
        if (found.Backups.Where(other => other.Label.Series != restored.Label.Series)
            .MaxBy(other => other.Label.Items) is { } larger && larger.Label.Items > restored.Label.Items)
        {
            await warn("another store has left a backup with more items, which --backup restores: "
                + BackupText.Of(larger));
        }

        foreach (BlobListItem chunk in found.Chunks.OrderByDescending(chunk => chunk.CreatedAt).Take(1))
        {
            if ((await _search.LabelOfAsync(chunk.Id, token)).Label is { } label && label.Order > restored.Label.Order
                && found.Backups.All(backup => backup.Label.Id != label.Id))
            {
                await warn(FormattableString.Invariant(
                    $"the backup of {label.TakenAt:u} is incomplete, and is passed over."));
            }
        }
    }
}
