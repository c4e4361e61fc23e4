using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects.Replay;

namespace Ambry.Node.Restore;

/// <summary>
/// The rules for a backup whose content is not on the disks. Its keys would be listed but unreadable, so a sync from a
/// copy would upload nothing. Stateless.
/// </summary>
internal static class ContentlessRestore
{
    public const string SettingsOnlyFlag = "--settings-only";

    /// <summary>These settings name the former disks, or blobs on them.</summary>
    private static readonly string[] OfContent =
    [
        ISystemSettings.ClusterMap, StoreProvenance.BackupsSetting, "mapping/scan", "mapping/check", "lifecycle/",
        "undo-held",
    ];

    /// <param name="report">Of the search of the disks; null for a folder without a store.</param>
    /// <exception cref="MetadataRestoreException">The store has objects, and the disks have none of them.</exception>
    public static async Task RefuseAsync(
        ShardedMetadataStore store, ReplayReport? report, CancellationToken token)
    {
        if (report is null ? await HasObjectsAsync(store, token) : report.HasNoContent)
        {
            throw new MetadataRestoreException(
                "The disks have the content of none of the backup's objects, and a backup holds only their keys. Mount "
                + $"the data disks if they exist. Otherwise add {SettingsOnlyFlag}, which restores the users, buckets "
                + "and settings, and upload the objects again. Nothing was restored.");
        }
    }

    /// <summary>Completes a restore with <see cref="MetadataRestoreOptions.OmitsObjects"/>.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static async Task ForgetContentAsync(ShardedMetadataStore store, CancellationToken token)
    {
        foreach (string prefix in OfContent)
        {
            foreach (Setting setting in await store.Settings.ListAsync(prefix, token))
            {
                if (await store.Settings.DeleteAsync(setting.Name, setting.Version, token)
                    is { Error: not MetadataError.None and var error })
                {
                    throw new IOException($"The setting {setting.Name} cannot be removed: {error}.");
                }
            }
        }
    }

    private static async Task<bool> HasObjectsAsync(ShardedMetadataStore store, CancellationToken token)
    {
        foreach (BucketRecord bucket in await store.ListBucketsAsync(token))
        {
            if (await store.WalkVersionsAsync(bucket, VersionWalk.All, token)
                .AnyAsync(item => !item.Version!.IsDeleteMarker, token))
            {
                return true;
            }
        }

        return false;
    }
}
