using System.Text;
using Ambry.Feed.Delivery;
using Ambry.Feed.Notifications;
using Ambry.Feed.Targets;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.S3.Websites;

namespace Ambry.Feed.Purging;

/// <summary>
/// Purges the keys that one shard's records change. Every change of a version counts: a new ACL or tag may make an
/// object private, and the removal of a version may uncover an older one. A site may also have served a peer's
/// version of which it only ever gets the tombstone.
/// </summary>
internal sealed class Purger(FeedServices services, RunningTarget target, EventRoute route) : IFeedConsumer
{
    /// <summary>For a bucket whose configuration is gone, while a cache may still have its pages.</summary>
    private const string UsualIndex = "index.html";

    private static readonly ParsedSettings<WebsiteConfiguration> Websites =
        new(BucketSettingNames.Website, WebsiteConfiguration.Parse);

    private readonly byte[] _prefix =
        Encoding.UTF8.GetBytes(target.Definition.Shown.GetValueOrDefault("key_prefix", ""));

    /// <summary>A rejected purge of a dead letter would make the next letter. A cache may hold the last
    /// copy of a lost key.</summary>
    public ValueTask<IReadOnlyList<TargetItem>> SelectAsync(IReadOnlyList<FeedRecord> page, CancellationToken token) =>
        new([
            .. from record in page
            where (record.IsOfVersion || record.Kind == RecordKind.Tombstone) && IsCovered(NameOf(record))
                && record.Origin.Cause is not (ChangeCause.DeadLetter or ChangeCause.Loss)
                && record.Key.Span.StartsWith(_prefix)
            let readAt = services.Time.GetTimestamp()
            select new EventItem(
                services, route, record, NameOf(record), (_, stop) => ToMessageAsync(record, readAt, stop)),
        ]);

    private async ValueTask<EventMessage> ToMessageAsync(FeedRecord record, long readAt, CancellationToken token)
    {
        WebsiteConfiguration? site = services.Feed.FindBucket(record.Bucket) is { } bucket
            ? await Websites.FindAsync(services.Metadata, bucket, token)
            : null;
        string id = $"{record.Shard}-{record.Position.Sequence}";
        return new EventMessage(id, "purge", $"{NameOf(record)}/{record.Key}", record.Time, Body: default)
        {
            IndexSuffix = site?.IndexSuffix ?? UsualIndex,
            ReadAt = readAt,
        };
    }

    private bool IsCovered(string bucket) => bucket is not "" && PurgeTarget.Covers(target.Definition, bucket);

    private string NameOf(FeedRecord record) => services.Feed.FindBucket(record.Bucket)?.Name ?? record.BucketName;
}
