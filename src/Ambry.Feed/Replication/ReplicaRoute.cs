using Ambry.Feed.Delivery;
using Ambry.Gateway.Events;
using Ambry.Metadata;

namespace Ambry.Feed.Replication;

/// <summary>The way from one shard to one S3 target. Thread safe.</summary>
internal sealed record ReplicaRoute(FeedServices Services, RunningTarget Running, S3Target Target, int Shard)
{
    public KnownTarget Known => Running.Known;

    /// <summary>Returns null unless the bucket's rules use the target.</summary>
    public async ValueTask<ReplicatedBucket?> FindAsync(BucketId id, CancellationToken token) =>
        await ReplicatedBucket.FindAsync(Services.Metadata, Services.Feed.FindBucket(id), token) is { } source
        && source.Uses(Known)
            ? source
            : null;
}
