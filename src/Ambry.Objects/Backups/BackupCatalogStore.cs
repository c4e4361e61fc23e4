using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Objects.Backups;

/// <summary>Reads and changes the <see cref="BackupCatalog"/> in the system settings. Thread safe.</summary>
internal sealed class BackupCatalogStore(IMetadataStore metadata, TimeProvider time)
{
    /// <exception cref="IOException">The system shard is unavailable.</exception>
    public async ValueTask<BackupCatalog> ReadAsync(CancellationToken token) =>
        await ParseAsync(await metadata.Settings.FindAsync(StoreProvenance.BackupsSetting, token), token);

    /// <summary>Returns the changed catalog, which is durable.</summary>
    /// <exception cref="IOException">The change may or may not have been stored.</exception>
    public async ValueTask<BackupCatalog> ChangeAsync(
        Func<BackupCatalog, BackupCatalog> change, CancellationToken token)
    {
        BackupCatalog? changed = null;
        var error = await metadata.Settings.UpdateAsync(
            StoreProvenance.BackupsSetting,
            async stored =>
            {
                changed = change(await ParseAsync(stored, token));
                return JsonSerializer.SerializeToUtf8Bytes(changed, WorkJson.Default.BackupCatalog);
            },
            token);
        return error == MetadataError.None
            ? changed!
            : throw new IOException($"The list of backups cannot be stored: {error}.");
    }

    private async ValueTask<BackupCatalog> ParseAsync(Setting? stored, CancellationToken token)
    {
        var bornAt = await StoreProvenance.FindBornAtAsync(metadata.Settings, token);
        if (bornAt is null)
        {
            await metadata.GetIdentityAsync(token);
            bornAt = await StoreProvenance.FindBornAtAsync(metadata.Settings, token)
                ?? throw new IOException("The metadata store has lost its identity.");
        }

        var catalog = WorkJson.TryRead(stored?.Value, WorkJson.Default.BackupCatalog);
        return catalog?.BornAt == bornAt ? catalog! : BackupCatalog.Begin(bornAt.Value, time.GetUtcNow());
    }
}
