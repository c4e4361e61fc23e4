using System.Security.Cryptography;
using Ambry.Metadata;
using Ambry.Metadata.Sites;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Backups;

/// <summary>
/// Backs the metadata store up into the blob store, and keeps a bounded number of backups. A backup expires only after
/// a newer one of the same store was written and read back. Thread safe; one backup runs at a time in a cluster.
/// </summary>
public sealed class BackupWorker
{
    private readonly BackupServices _services;
    private readonly BackupCatalogStore _catalogs;
    private readonly BackupBlobs _blobs;
    private readonly BackupCleanup _cleanup;
    private readonly WorkLease _lease;

    // Spaces the attempts while the catalog cannot record them. Only RunOnceAsync uses it.
    private long? _failedAt;

    public BackupWorker(BackupServices services)
    {
        _services = services;
        _catalogs = new BackupCatalogStore(services.Metadata, services.Time);
        _blobs = new BackupBlobs(services.Router);
        _cleanup = new BackupCleanup(services, _catalogs);
        _lease = new WorkLease(
            services.Metadata.Settings,
            "mapping/backups/lease",
            services.Ids.NextId(),
            services.Time,
            services.IsShared);
    }

    public BackupServices Services => _services;

    private DateTimeOffset Now => _services.Time.GetUtcNow();

    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public ValueTask<BackupCatalog> ReadCatalogAsync(CancellationToken token) => _catalogs.ReadAsync(token);

    /// <summary>Lets the next run, in any process, take a backup ahead of its time, as a new master key does.</summary>
    /// <param name="cause">Differs from that of every earlier call.</param>
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public static async Task<BackupCatalog> RequestAsync(
        IMetadataStore metadata, TimeProvider time, string cause, CancellationToken token) =>
        await new BackupCatalogStore(metadata, time).ChangeAsync(now => now with { MasterKeys = cause }, token);

    /// <summary>Takes a backup if one is due and the store has changed. One caller at a time. Returns 0.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        bool isDue = false;
        try
        {
            // Backups of a store without buckets would only displace useful ones.
            if ((await _services.Metadata.ListBucketsAsync(token)).Count == 0)
            {
                _services.Metrics?.Publish(DateTimeOffset.MaxValue, _services.Interval, []);
                return 0;
            }

            var catalog = Publish(await _catalogs.ReadAsync(token));
            isDue = !IsPausing()
                && (catalog.IsDue(Now, _services.Interval) || catalog.Lacks(await DigestMasterKeysAsync(token)));
            if (isDue && await _lease.RunAsync(TakeIfDueAsync, token) == LeaseOutcome.Lost)
            {
                OnFailed(LeaseLostException.Text);
            }
        }
        catch (IOException fault)
        {
            WorkerStatus.Fail(fault.Message);

            // The metadata store logs its own outages.
            if (isDue)
            {
                OnFailed(fault.Message);
            }
        }

        return 0;
    }

    /// <summary>Takes a backup now, even of an unchanged or empty store.</summary>
    /// <exception cref="IOException">The backup failed, or another one is running.</exception>
    /// <exception cref="LeaseLostException">Another process has begun a backup meanwhile.</exception>
    public async ValueTask<StoredBackup> TakeAsync(CancellationToken token)
    {
        StoredBackup? taken = null;
        var outcome = await _lease.RunAsync(
            async stop =>
            {
                await TidyAsync(await _catalogs.ReadAsync(stop), stop);
                taken = await WriteAsync(isEarly: false, stop);
            },
            token);
        return outcome switch
        {
            LeaseOutcome.Done => taken!,
            LeaseOutcome.Busy => throw new IOException("Another backup is being taken. Try again when it has ended."),
            _ => throw new LeaseLostException(),
        };
    }

    /// <summary>Deletes a backup of this or an earlier store. Returns false if there is no such backup.</summary>
    /// <exception cref="IOException">The delete must be repeated.</exception>
    public async ValueTask<bool> TryDeleteAsync(BlobId blob, CancellationToken token)
    {
        if (!BackupBlobs.Contains(blob) || blob.Kind == BlobKind.Chunk
            || await _services.Router.GetPropertiesAsync(blob, ReadScope.IncludeDeleted, token)
                is not { Error: not RouterError.NotFound } read
            || BackupLabel.TryDecode(read.UserMetadata) is { IsPart: true })
        {
            return false;
        }

        var catalog = await _catalogs.ReadAsync(token);
        if (catalog.Backups.FirstOrDefault(backup => backup.BlobId == blob) is { } own)
        {
            // Without its newest backup, the store needs another one soon.
            await _catalogs.ChangeAsync(
                now => now.WithExpired(own) is var rest && now.Backups is [.., var last] && last == own
                    ? rest with { CurrentAt = rest.Backups is [.., var before] ? before.Label.TakenAt : null }
                    : rest,
                token);
        }

        var parts = await _blobs.DeletePartsAsync(blob, token);
        return parts is RouterError.None or RouterError.Corrupt or RouterError.NotFound
            && await _blobs.TryDeleteAsync(blob, token)
            ? true
            : throw new IOException("Too few data nodes answered. Delete the backup again.");
    }

    private bool IsPausing() => _failedAt is { } at
        && _services.Time.GetElapsedTime(at).TotalSeconds < Math.Min(60, _services.Interval.TotalSeconds);

    private void OnFailed(string cause)
    {
        _failedAt = _services.Time.GetTimestamp();
        _services.Metrics?.Ran("failed");
        Log.BackupFailed(_services.Logger, cause);
    }

    private BackupCatalog Publish(BackupCatalog catalog)
    {
        if (_services.Interval > TimeSpan.Zero)
        {
            _services.Metrics?.Publish(catalog.CurrentAt ?? catalog.BornAt, _services.Interval, catalog.Backups);
        }

        return catalog;
    }

    private async ValueTask TakeIfDueAsync(CancellationToken token)
    {
        // Another process may have taken it before this one got the lease.
        var catalog = await _catalogs.ReadAsync(token);
        string? keys = await DigestMasterKeysAsync(token);
        bool isEarly = !catalog.IsDue(Now, _services.Interval);
        if (isEarly && !catalog.Lacks(keys))
        {
            return;
        }

        catalog = await TidyAsync(catalog, token);
        var comparedAt = Now;
        if (await IsUnchangedAsync(catalog, token) && await IsIntactAsync(catalog.Backups[^1], token))
        {
            Publish(await _catalogs.ChangeAsync(
                now => now.WithCurrent(comparedAt) with { MasterKeys = now.MasterKeysAfter(catalog, keys) }, token));
            _services.Metrics?.Ran("unchanged");
            return;
        }

        await WriteAsync(isEarly, token);
    }

    private async ValueTask<string?> DigestMasterKeysAsync(CancellationToken token)
    {
        var keys = await _services.Metadata.Settings.ListAsync(SharedNames.MasterKeyPrefix, token);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var key in keys)
        {
            hash.AppendData(key.Value.Span);
        }

        return keys.Count == 0 ? null : Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    private async ValueTask<BackupCatalog> TidyAsync(BackupCatalog catalog, CancellationToken token) =>
        await _cleanup.DeleteExpiredAsync(await _cleanup.SettleUnfinishedAsync(catalog, token), token);

    private async ValueTask<bool> IsUnchangedAsync(BackupCatalog catalog, CancellationToken token)
    {
        bool isSame = catalog.Backups.Count > 0 && catalog.Digests.Count == _services.Metadata.ShardCount;
        for (int shard = 0; isSame && shard < catalog.Digests.Count; shard++)
        {
            isSame = await _services.Source.DigestAsync(shard, token) == catalog.Digests[shard];
        }

        return isSame;
    }

    /// <summary>A damaged backup expires, so that it does not take the place of a good one.</summary>
    private async ValueTask<bool> IsIntactAsync(StoredBackup backup, CancellationToken token)
    {
        var error = await _blobs.CheckAsync(backup.BlobId, token);
        if (error is RouterError.Corrupt or RouterError.NotFound)
        {
            Log.BackupDamaged(_services.Logger, backup.Blob, error);
            await _catalogs.ChangeAsync(now => now.WithExpired(backup), token);
        }

        return error == RouterError.None;
    }

    private async ValueTask<StoredBackup> WriteAsync(bool isEarly, CancellationToken token)
    {
        // Read first, so that a key which is made during the backup causes another one.
        string? keys = await DigestMasterKeysAsync(token);

        // The catalog names the backup before its first chunk exists, so no crash leaves a chunk unaccounted for.
        BackupLabel label = null!;
        var id = _services.Ids.NextId();
        var catalog = await _catalogs.ChangeAsync(now => now.WithAttempt(label = now.NextLabel(id, Now)), token);
        try
        {
            long lastBytes = catalog.Backups is [.., var last] ? last.SizeBytes : 0;
            bool isByShard = await _services.IsByShardAsync(lastBytes, token);
            var (backup, summary) = await _blobs.WriteAsync(_services.Source, label, isByShard, token);
            if (await _blobs.CheckAsync(backup.BlobId, token) is not RouterError.None and var error)
            {
                throw new IOException($"It cannot be read back: {error}.");
            }

            await CommitAsync(backup, summary.ShardDigests, catalog, keys, isEarly, token);
            return backup;
        }
        catch (IOException fault)
        {
            await _catalogs.ChangeAsync(now => now with { Fault = fault.Message }, token);
            throw;
        }
    }

    private async ValueTask CommitAsync(
        StoredBackup backup,
        IReadOnlyList<ulong> digests,
        BackupCatalog begun,
        string? keys,
        bool isEarly,
        CancellationToken token)
    {
        // A process that took over the lease may have deleted chunks of this backup since it was read back.
        var catalog = await _catalogs.ChangeAsync(
            now => now.Unfinished.Contains(backup.Label.Id) || now.Backups.Contains(backup)
                ? (isEarly ? now.WithoutEarly(backup) : now).With(backup, digests, _services.KeptMax) with
                {
                    MasterKeys = now.MasterKeysAfter(begun, keys),
                    Early = isEarly ? backup.Blob : null,
                }
                : now.WithExpired(backup),
            token);
        await _cleanup.DeleteExpiredAsync(Publish(catalog), token);
        if (!catalog.Backups.Contains(backup))
        {
            throw new LeaseLostException();
        }

        _services.Metrics?.Ran("taken");
        Log.BackupTaken(_services.Logger, backup.Blob, backup.Label.Items, backup.SizeBytes);
    }
}
