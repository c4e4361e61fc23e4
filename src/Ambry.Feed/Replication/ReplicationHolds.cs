using Ambry.Gateway.Replication;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Replication;

/// <summary>Holds the versions that this store's rules owe a destination, also one whose target was removed.</summary>
internal sealed class ReplicationHolds(TargetHost host) : IReplicationHolds
{
    public async ValueTask<IReadOnlyList<int>> FindHeldAsync(
        BucketRecord bucket, IReadOnlyList<(ObjectKey Key, ObjectVersion Version)> versions, CancellationToken token)
    {
        if (await ReplicatedBucket.FindAsync(host.Services.Metadata, bucket, token) is not { } source)
        {
            return [];
        }

        var status = new ReplicationStatus(source.Rules, host);
        return [.. versions.Index().Where(one => IsOwed(one.Item.Key, one.Item.Version)).Select(one => one.Index)];

        bool IsOwed(ObjectKey key, ObjectVersion version) =>
            status.ListCopies(bucket, key, version).Any(one => ReplicationStatus.IsOwed(one.Copy, version));
    }
}
