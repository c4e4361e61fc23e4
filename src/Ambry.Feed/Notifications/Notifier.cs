using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Notifications;

/// <summary>Turns one shard's records into the events that buckets ask of one target.</summary>
internal sealed class Notifier(FeedServices services, RunningTarget target, EventRoute route) : IFeedConsumer
{
    private static readonly ParsedSettings<IReadOnlyList<NotificationRule>> Rules =
        new(BucketSettings.Notification, NotificationRule.AllOf);

    // Of the present page.
    private readonly Dictionary<BucketId, Source?> _sources = [];

    private string Name => target.Definition.Name;

    private bool Mirrors => IsMirror(services, target.Definition);

    /// <summary>Whether a target holds the latest event of each key, as MinIO's format "namespace" does.</summary>
    public static bool IsMirror(FeedServices services, TargetDefinition target) =>
        services.TypeOf(target.Type).Settings.Any(setting => setting.Name == "format")
        && !"access".Equals(target.Shown.GetValueOrDefault("format"), StringComparison.OrdinalIgnoreCase);

    public async ValueTask<IReadOnlyList<TargetItem>> SelectAsync(
        IReadOnlyList<FeedRecord> page, CancellationToken token)
    {
        _sources.Clear();
        foreach (BucketId id in page.Where(record => record.IsOfVersion).Select(record => record.Bucket).Distinct())
        {
            _sources[id] = await FindSourceAsync(id, token);
        }

        return
        [
            .. from found in page.SelectMany(EventsOf)
            let bucket = _sources[found.Record.Bucket]!.Bucket
            select new EventItem(
                services, route, found.Record, found.Bucket, (late, stop) => ToMessageAsync(found, bucket, late, stop)),
        ];
    }

    /// <summary>Several rules of one form that match the same record make one event.</summary>
    private IEnumerable<BucketEvent> EventsOf(FeedRecord record) =>
        _sources.GetValueOrDefault(record.Bucket) is not { } source ? [] : (
            from rule in source.Rules
            let name = rule.Match(record)
            where name is not null
            select new BucketEvent(name, record, source.Name, services.GatewayOptions.Region, rule.IsMinio)
            {
                RuleId = rule.Id,
                IsAboveMinio = rule.IsMinio && rule.IsAboveMinio,
                Endpoint = services.GatewayOptions.PublicUrl,
                Owner = source.Owner,
            }).DistinctBy(found => found.IsMinio);

    private async ValueTask<Source?> FindSourceAsync(BucketId id, CancellationToken token)
    {
        Source? source = null;
        if (services.Feed.FindBucket(id) is { } bucket)
        {
            if (!bucket.HasSetting(BucketSettings.Notification))
            {
                return null;
            }

            source = await Rules.FindAsync(services.Metadata, bucket, token) is { } rules
                ? new Source(bucket, bucket.Name, bucket.Owner, rules)
                : null;
        }

        if (source is null && await services.Feed.DeletedBuckets.FindAsync(id, token) is { } deleted)
        {
            source = new Source(null, deleted.Name, deleted.Owner, NotificationRule.AllOf(deleted.Rules));
        }

        return source is not null && target.Known.Admits(source.Owner)
            ? source with { Rules = [.. source.Rules.Where(rule => rule.Target == Name)] }
            : null;
    }

    private async ValueTask<EventMessage> ToMessageAsync(
        BucketEvent found, BucketRecord? bucket, bool isOvertaken, CancellationToken token)
    {
        FeedRecord record = found.Record;
        if (found.IsMinio && await services.Feed.FindMetadataAsync(record, token) is { } kept)
        {
            found = found with { Metadata = kept };
        }
        else if (found.IsMinio && bucket is not null
            && record is { Kind: not RecordKind.Removed, IsDeleteMarker: false })
        {
            var version =
                (await services.Metadata.FindVersionAsync(bucket, record.Key, record.Version, token)).OrAbsent();
            bool isSame = version?.ReferenceId == record.ReferenceId;
            found = found with { Metadata = isSame ? EventMetadata.Of(version!) : null };
        }

        // Removing or changing one of several versions may leave the key as it is.
        bool removes = record.Kind == RecordKind.Removed || record.IsDeleteMarker;
        bool changes = !isOvertaken || !Mirrors;
        if ((isOvertaken || record is { IsVersioned: true, Kind: not RecordKind.Added })
            && bucket is not null && Mirrors)
        {
            var current = (await services.Metadata.FindObjectAsync(bucket, record.Key, token)).OrAbsent();
            changes =
                removes ? current is null or { IsDeleteMarker: true } : current?.ReferenceId == record.ReferenceId;
        }

        string id = $"{record.Shard}-{ChangeRecords.SequencerOf(record)}-{record.Position.Chain:x16}"
            + (found.IsMinio ? "m" : "");
        return new EventMessage(id, found.Name, $"{found.Bucket}/{record.Key}", record.Time, found.ToMessage())
        {
            RemovesKey = removes,
            ChangesKey = changes,
        };
    }

    /// <param name="Bucket">Null if it was deleted.</param>
    private sealed record Source(
        BucketRecord? Bucket, string Name, string Owner, IReadOnlyList<NotificationRule> Rules);
}
