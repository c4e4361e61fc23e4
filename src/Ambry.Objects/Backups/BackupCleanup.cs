using Ambry.Router;

namespace Ambry.Objects.Backups;

/// <summary>
/// Deletes expired backups and the chunks of interrupted ones. It deletes only blobs that the store's own catalog
/// names. Every step can be repeated. The caller holds the lease.
/// </summary>
internal sealed class BackupCleanup(BackupServices services, BackupCatalogStore catalogs)
{
    private readonly BackupBlobs _blobs = new(services.Router);
    private readonly BackupSearch _search = new(services.Listing, services.Router);

    public async ValueTask<BackupCatalog> DeleteExpiredAsync(BackupCatalog catalog, CancellationToken token)
    {
        List<StoredBackup> deleted = [];
        List<Guid> unlisted = [];
        foreach (var backup in catalog.Expired)
        {
            // Without their list, the parts are found by a search, like those of an interrupted backup.
            var parts = await _blobs.DeletePartsAsync(backup.BlobId, token);
            if (parts is RouterError.None or RouterError.Corrupt or RouterError.NotFound
                && await _blobs.TryDeleteAsync(backup.BlobId, token))
            {
                deleted.Add(backup);
                unlisted.AddRange(parts == RouterError.None || backup.Label.PartBytes == 0 ? [] : [backup.Label.Id]);
            }
        }

        return deleted.Count == 0
            ? catalog
            : await catalogs.ChangeAsync(
                now => now with
                {
                    Expired = [.. now.Expired.Except(deleted)],
                    Unfinished = [.. now.Unfinished.Union(unlisted)],
                },
                token);
    }

    /// <summary>
    /// Keeps an unfinished backup that turns out to be complete, and deletes the chunks of the others. It waits until
    /// every replica answers, because a silent one may have a root blob.
    /// </summary>
    public async ValueTask<BackupCatalog> SettleUnfinishedAsync(BackupCatalog catalog, CancellationToken token)
    {
        if (catalog.Unfinished.Count == 0 || await _search.RunAsync(token) is not { IsComplete: true } found)
        {
            return catalog;
        }

        var broken = catalog.Unfinished.ToHashSet();
        foreach (var backup in found.Backups.Where(backup => broken.Contains(backup.Label.Id)).Reverse().ToList())
        {
            var error = await _blobs.CheckAsync(backup.BlobId, token);
            if (error is RouterError.Corrupt or RouterError.NotFound)
            {
                catalog = await catalogs.ChangeAsync(now => now.WithExpired(backup), token);
                continue;
            }

            broken.Remove(backup.Label.Id);
            if (error == RouterError.None)
            {
                catalog = await catalogs.ChangeAsync(now => now.With(backup, [], services.KeptMax), token);
            }
        }

        return broken.Count > 0 && await TryDeleteChunksAsync(found, broken, token)
            ? await catalogs.ChangeAsync(now => now with { Unfinished = [.. now.Unfinished.Except(broken)] }, token)
            : catalog;
    }

    private async ValueTask<bool> TryDeleteChunksAsync(
        FoundBackups found, HashSet<Guid> backups, CancellationToken token)
    {
        bool isDone = true;
        foreach (var chunk in found.Chunks)
        {
            var (error, label) = await _search.LabelOfAsync(chunk.Id, token);
            isDone &= label is not null && backups.Contains(label.Id)
                ? await _blobs.TryDeleteAsync(chunk.Id, token)
                : error is RouterError.None or RouterError.NotFound or RouterError.Corrupt;
        }

        return isDone;
    }
}
