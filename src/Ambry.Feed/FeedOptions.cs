using Ambry.Feed.Notifications;
using Ambry.Feed.Purging;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;

namespace Ambry.Feed;

/// <summary>The limits of the change feed, and the targets that a process knows by itself. Immutable.</summary>
internal sealed record FeedOptions
{
    /// <summary>The types that need no client library.</summary>
    public static readonly IReadOnlyList<TargetType> BuiltInTypes =
        [S3Target.Type, WebhookTarget.Type, PurgeTarget.Type, CloudflareApi.Type, FastlyApi.Type, CloudFrontApi.Type];

    public TimeSpan Retention { get; init; } = TimeSpan.FromDays(1);

    /// <summary>For the whole store. Each shard has an equal share.</summary>
    public long BytesMax { get; init; } = 1L << 30;

    /// <summary>For one target. A letter has 1 to 2 KiB, so they take less than a quarter of the feed's size.</summary>
    public long DeadLettersMax => BytesMax / (8 * 1024);

    /// <summary>The unfinished items of one target, over all shards. Each takes a few KiB of memory.</summary>
    public int QueuedMax { get; init; } =
        (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / (256 * 1024), 1024, 16_384);

    public IReadOnlyList<TargetType> Types { get; init; } = BuiltInTypes;

    /// <summary>The targets that variables define.</summary>
    public IReadOnlyList<TargetDefinition> Targets { get; init; } = [];
}
