using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Objects.Backups;

/// <summary>Reads and changes the <see cref="BackupCatalog"/> in the system settings. Thread safe.</summary>
internal sealed class BackupCatalogStore(IMetadataStore metadata, TimeProvider time)
{
    /// <summary>Only a process that has lost its lease competes.</summary>
    private const int TriesMax = 8;

    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public async ValueTask<BackupCatalog> ReadAsync(CancellationToken token) => (await FindAsync(token)).Catalog;

    /// <summary>Returns the changed catalog, which is durable.</summary>
    /// <exception cref="IOException">The change may or may not have been stored.</exception>
    public async ValueTask<BackupCatalog> ChangeAsync(
        Func<BackupCatalog, BackupCatalog> change, CancellationToken token)
    {
        var error = MetadataError.PreconditionFailed;
        for (int i = 0; i < TriesMax && error == MetadataError.PreconditionFailed; i++)
        {
            var (catalog, version) = await FindAsync(token);
            var changed = change(catalog);
            byte[] value = JsonSerializer.SerializeToUtf8Bytes(changed, WorkJson.Default.BackupCatalog);
            error = (await metadata.Settings.PutAsync(StoreProvenance.BackupsSetting, value, version, token)).Error;
            if (error == MetadataError.None)
            {
                return changed;
            }
        }

        throw new IOException($"The list of backups cannot be stored: {error}.");
    }

    private async ValueTask<(BackupCatalog Catalog, ulong Version)> FindAsync(CancellationToken token)
    {
        var bornAt = await StoreProvenance.FindBornAtAsync(metadata.Settings, token);
        if (bornAt is null)
        {
            await metadata.GetIdentityAsync(token);
            bornAt = await StoreProvenance.FindBornAtAsync(metadata.Settings, token)
                ?? throw new IOException("The metadata store has lost its identity.");
        }

        var stored = await metadata.Settings.FindAsync(StoreProvenance.BackupsSetting, token);
        var catalog = WorkJson.TryRead(stored?.Value, WorkJson.Default.BackupCatalog);
        return (
            catalog?.BornAt == bornAt ? catalog! : BackupCatalog.Begin(bornAt.Value, time.GetUtcNow()),
            stored?.Version ?? 0);
    }
}
