using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Backups;

/// <summary>
/// Finds the backups on the data nodes without a metadata store. It lists the index of every replica, because one
/// replica may lack the newest backup, and reads only the blobs of backups. Thread safe.
/// </summary>
public sealed class BackupSearch(IBlobListing listing, IBlobRouter router)
{
    public async ValueTask<FoundBackups> RunAsync(CancellationToken token)
    {
        var blobs = new Dictionary<BlobId, BlobListItem>();
        List<PartitionId> unlisted = [];
        List<PartitionId> partlyListed = [];
        foreach (var partition in listing.Partitions)
        {
            var replicas = listing.ReplicasOf(partition);
            int listed = await listing.ListAsync(partition, blob => Keep(blobs, blob), token);
            bool isReadable = listed >= listing.ReplicasNeededFor(partition);
            (!isReadable ? unlisted : listed < replicas.Count ? partlyListed : null)?.Add(partition);
        }

        List<StoredBackup> backups = [];
        List<BlobListItem> unreadable = [];
        List<BlobListItem> parts = [];
        foreach (var root in blobs.Values.Where(blob => blob.Id.Kind != BlobKind.Chunk))
        {
            var read = await router.GetPropertiesAsync(root.Id, token);
            var label = read.Properties is null ? null : BackupLabel.TryDecode(read.UserMetadata);
            if (label is { IsPart: true })
            {
                parts.Add(root);
            }
            else if (label is not null)
            {
                backups.Add(new StoredBackup(label, root.Id.ToString(), read.Properties!.SizeBytes + label.PartBytes));
            }
            else if (read.Error != RouterError.NotFound)
            {
                unreadable.Add(root);
            }
        }

        return new FoundBackups(
            [.. backups.OrderByDescending(backup => backup.Label.Order)],
            unreadable,
            [.. parts, .. blobs.Values.Where(blob => blob.Id.Kind == BlobKind.Chunk)],
            unlisted,
            partlyListed);
    }

    /// <summary>Returns the label of a live chunk; null with the error otherwise.</summary>
    public async ValueTask<(RouterError Error, BackupLabel? Label)> LabelOfAsync(BlobId chunk, CancellationToken token)
    {
        var read = await router.GetPropertiesOfAnyFragmentAsync(chunk, token);
        return (read.Error, read.Error == RouterError.None ? BackupLabel.TryDecode(read.UserMetadata) : null);
    }

    private static void Keep(Dictionary<BlobId, BlobListItem> blobs, BlobListItem blob)
    {
        if (BackupBlobs.Contains(blob.Id))
        {
            blobs[blob.Id] = blob;
        }
    }
}

/// <param name="Backups">The complete backups, newest first.</param>
/// <param name="Unreadable">The root blobs whose labels cannot be read.</param>
/// <param name="Chunks">The parts and chunks of all backups, including some deleted ones.</param>
/// <param name="Unlisted">The partitions of which too few replicas answered to read a blob.</param>
/// <param name="PartlyListed">The partitions of which only some replicas answered.</param>
public sealed record FoundBackups(
    IReadOnlyList<StoredBackup> Backups,
    IReadOnlyList<BlobListItem> Unreadable,
    IReadOnlyList<BlobListItem> Chunks,
    IReadOnlyList<PartitionId> Unlisted,
    IReadOnlyList<PartitionId> PartlyListed)
{
    /// <summary>Whether no other backup can exist.</summary>
    public bool IsComplete => Unreadable.Count + Unlisted.Count + PartlyListed.Count == 0;
}
