using System.Security.Cryptography;
using Ambry.Feed.Delivery;
using Ambry.Feed.Targets;
using Ambry.Gateway.Events;
using Ambry.Gateway.InProcess;
using Ambry.Metadata;
using Ambry.Metadata.Feed;

namespace Ambry.Feed.Notifications;

/// <summary>Turns one shard's records into the events that buckets ask of one target, and sends them.</summary>
internal sealed class Notifier(FeedServices services, RunningTarget target, EventConnection connection) : IFeedConsumer
{
    private static readonly ParsedSettings<IReadOnlyList<NotificationRule>> Rules =
        new(BucketSettings.Notification, NotificationRule.AllOf);

    // Of the present page.
    private readonly Dictionary<BucketId, Source?> _sources = [];

    private string Name => target.Definition.Name;

    /// <summary>Whether the target holds the latest event of each key, as MinIO's format "namespace" does.</summary>
    private bool Mirrors => services.TypeOf(target.Known.Type).Settings.Any(setting => setting.Name == "format")
        && !"access".Equals(target.Definition.Shown.GetValueOrDefault("format"), StringComparison.OrdinalIgnoreCase);

    public async ValueTask<IReadOnlyList<FeedRecord>> SelectAsync(
        IReadOnlyList<FeedRecord> page, CancellationToken token)
    {
        _sources.Clear();
        foreach (BucketId id in page.Where(record => record.IsOfVersion).Select(record => record.Bucket).Distinct())
        {
            _sources[id] = await FindSourceAsync(id, token);
        }

        return [.. page.Where(record => EventsOf(record).Any())];
    }

    public async ValueTask DeliverAsync(FeedRecord record, CancellationToken token)
    {
        Source source = _sources[record.Bucket]!;
        foreach (BucketEvent found in EventsOf(record))
        {
            EventMessage message = await ToMessageAsync(found, source.Bucket, token);
            try
            {
                await target.Retries.RunAsync(_ => connection.SendAsync(message, token), token);
            }
            catch (RejectedException rejection)
            {
                await SetAsideAsync(message, rejection.Message, token);
            }
        }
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
        BucketEvent found, BucketRecord? bucket, CancellationToken token)
    {
        FeedRecord record = found.Record;
        if (found.IsMinio && bucket is not null && record is { Kind: not RecordKind.Removed, IsDeleteMarker: false })
        {
            var version = Require(await services.Metadata.FindVersionAsync(bucket, record.Key, record.Version, token));
            found = found with { Version = version?.ReferenceId == record.ReferenceId ? version : null };
        }

        // Removing or changing one of several versions may leave the key as it is.
        bool removes = record.Kind == RecordKind.Removed || record.IsDeleteMarker;
        bool changes = true;
        if (record is { IsVersioned: true, Kind: not RecordKind.Added } && bucket is not null && Mirrors)
        {
            var current = Require(await services.Metadata.FindObjectAsync(bucket, record.Key, token));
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

    private static ObjectVersion? Require(ObjectResult result) => result.Error
        is MetadataError.None or MetadataError.NoSuchKey or MetadataError.NoSuchVersion or MetadataError.NoSuchBucket
        ? result.Version
        : throw new IOException($"the metadata store cannot answer: {result.Error}");

    /// <summary>
    /// Stores a rejected event durably before the reader passes it. A local file would be lost with its gateway.
    /// </summary>
    private async Task SetAsideAsync(EventMessage message, string reason, CancellationToken token)
    {
        string bucket = target.Definition.Shown.GetValueOrDefault(TargetSettings.DeadLetterBucket)
            ?? TargetSettings.DeadLettersDefault;
        bucket = bucket == TargetSettings.DeadLettersDefault ? await FindDefaultBucketAsync(token) : bucket;
        ChangeOrigin.Current = new ChangeOrigin(ChangeCause.DeadLetter);
        string key = $"{Name}/{message.Time.UtcDateTime:yyyy-MM-dd}/{message.Id}.json";
        var write = new WriteRequest(bucket, key, new MemoryStream(message.Body.ToArray()))
        {
            LengthBytes = message.Body.Length,
            UserMetadata = [new("reason", string.Concat(reason.Where(c => c is >= ' ' and <= '~').Take(300)))],

            // Another account may have taken the name.
            Headers =
            [
                new("Content-Type", "application/json"),
                new("x-amz-expected-bucket-owner", services.GatewayOptions.AccountId),
            ],
        };
        try
        {
            await services.Gateway.RootBuckets.EnsureAsync(bucket, policy: null, token);
            await services.Gateway.InProcess.WriteAsync(services.Root, write, token);
        }
        catch (S3.Errors.S3Exception refusal)
        {
            throw new IOException(
                $"the root account's bucket {bucket} takes no rejected event: {refusal.Message}", refusal);
        }
    }

    /// <summary>An account that takes the default name must not stop the target for all others.</summary>
    private async Task<string> FindDefaultBucketAsync(CancellationToken token)
    {
        const string Usual = TargetSettings.DeadLettersDefault;
        string root = services.GatewayOptions.OwnerId;
        return (await services.Metadata.FindBucketAsync(Usual, token))?.Owner is not { } owner || owner == root
            ? Usual
            : (await services.Metadata.ListBucketsAsync(token))
                .FirstOrDefault(one => one.Owner == root && one.Name.StartsWith($"{Usual}-", StringComparison.Ordinal))
                ?.Name ?? $"{Usual}-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
    }

    /// <param name="Bucket">Null if it was deleted.</param>
    private sealed record Source(
        BucketRecord? Bucket, string Name, string Owner, IReadOnlyList<NotificationRule> Rules);
}
