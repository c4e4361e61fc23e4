using Ambry.Import;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Backup.Restore;

/// <summary>
/// Keeps lifecycle rules from the restored delete markers of a bucket whose restore is open. A marker arrives before
/// the versions that it hides, and is alone until then. Afterwards the shard refuses its expiry. Thread safe.
/// </summary>
internal sealed class RestoreHolds(ImportServices services) : IReplicationHolds
{
    public async ValueTask<IReadOnlyList<int>> FindHeldAsync(
        BucketRecord bucket, IReadOnlyList<(ObjectKey Key, ObjectVersion Version)> versions, CancellationToken token)
    {
        int[] markers =
        [
            .. from one in versions.Index()
               where one.Item.Version is { IsDeleteMarker: true, IsImported: true }
               select one.Index,
        ];
        return markers is not [] && await services.Catalog.FindAsync(BackupRestores.Name, token) is { } open
            && open.Buckets.Any(one => one.Name == bucket.Name)
            ? markers
            : [];
    }
}
