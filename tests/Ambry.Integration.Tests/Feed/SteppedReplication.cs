using System.Text;
using Amazon.S3.Model;
using Ambry.Feed;
using Ambry.Feed.Delivery;
using Ambry.Feed.Failures;
using Ambry.Feed.Replication;
using Ambry.Feed.Targets;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;

namespace Ambry.Integration.Tests.Feed;

/// <summary>A bucket whose rule sends deletions. The test sends its items until it defines the target.</summary>
internal sealed class SteppedReplication(AmbryFixture here, AmbryFixture there) : IAsyncDisposable
{
    private RunningTarget _target = null!;
    private S3Target _objects = null!;
    private BucketRecord _bucket = null!;
    private FeedCursor _read = null!;

    /// <summary>Of both buckets, and of the target.</summary>
    public string Name { get; } = $"stepped-{Guid.NewGuid():N}";

    public DestinationRelay Relay { get; } = new(there.Ambry);

    public ChangeFeed Feed => Services.Feed;

    private TargetHost Host => ((InProcessServer)here.Ambry).Node.Targets!;

    private FeedServices Services => Host.Services;

    public async Task StartAsync()
    {
        await here.S3.PutBucketAsync(new PutBucketRequest { BucketName = Name, ObjectLockEnabledForBucket = true });
        await there.S3.PutBucketAsync(new PutBucketRequest { BucketName = Name, ObjectLockEnabledForBucket = true });
        await Feed.EnableAsync(default);
        _bucket = (await Services.Metadata.FindBucketAsync(Name, default))!;
        _read = await Feed.GetHeadAsync(default);
        string rules = $"<ReplicationConfiguration><Role>{Name}</Role><Rule><ID>1</ID><Status>Enabled</Status><Filter/>"
            + "<DeleteMarkerReplication><Status>Enabled</Status></DeleteMarkerReplication>"
            + $"<Destination><Bucket>arn:aws:s3:::{Name}</Bucket></Destination>"
            + $"<Start>{string.Join(' ', await Feed.MarkAsync(default))}</Start></Rule><Switches><Rule>0</Rule>"
            + $"<DeletionsAfter>{string.Join(' ', _read.Positions.Select(one => one.Sequence))}</DeletionsAfter>"
            + "<ReplicaChanges>0</ReplicaChanges></Switches></ReplicationConfiguration>";
        await Services.Metadata.SetBucketSettingAsync(
            _bucket, BucketSettingNames.Replication, Encoding.UTF8.GetBytes(rules), default);
        var settings = new TargetSettings(new Dictionary<string, string>
        {
            ["endpoint"] = Relay.Endpoint,
            ["access_key"] = AmbryProcess.AccessKey,
            ["secret_key"] = AmbryProcess.SecretKey,
        });
        _target = new RunningTarget(Services, TargetDefinition.OfVariables(Name, S3Target.Type, settings));
        _objects = new S3Target(Services, _target.Definition);
        await _target.DisposeAsync();
    }

    public async Task<string> PutAsync(string key, string text) =>
        (await here.S3.PutObjectAsync(new() { BucketName = Name, Key = key, ContentBody = text })).VersionId;

    public async Task<string> DeleteAsync(string key, string? id = null) =>
        (await here.S3.DeleteObjectAsync(Name, key, id)).VersionId;

    public async Task<List<S3ObjectVersion>> ListAsync(AmbryFixture store, string key) =>
        (await store.S3.ListVersionsAsync(Name, key)).Versions ?? [];

    /// <summary>Returns the items of the new records in a key's shard.</summary>
    public async Task<IReadOnlyList<TargetItem>> ReadAsync(string key)
    {
        ReplicaRoute route = RouteOf(key);
        FeedPage page = await Feed.ReadAsync(route.Shard, _read.Positions[route.Shard], waits: false, default);
        _read = _read.With(route.Shard, page.Head);
        return await new Replicator(route, default, default).SelectAsync(page.Records, default);
    }

    public async Task<IEnumerable<TargetItem>> ResyncAsync(string key)
    {
        var order = new ResyncOrder("", default, DateTimeOffset.MaxValue);
        var pass = new ResyncPass(
            RouteOf(key), new() { Source = _bucket.Id.Value, Destination = Name, Resync = order }, stored: null);
        var items = await pass.NextAsync(new ScanSchedule(Services, ScanProgress.Parse(default, null)), default);
        return items!.Where(item => $"{item.Id.Key}" == key);
    }

    public TargetItem[] TakeLooks(string key, TimeSpan later) =>
        new Replicator(RouteOf(key), default, default).TakeLooks(Services.Time.GetUtcNow() + later);

    public static async Task SendAsync(IEnumerable<TargetItem> items)
    {
        foreach (TargetItem item in items)
        {
            await item.SendAsync(isAhead: false, default);
        }
    }

    /// <summary>Stores how far the test has read in a key's shard, as a worker does once a second.</summary>
    public async Task StoreReaderAsync(string key)
    {
        int shard = RouteOf(key).Shard;
        FeedReader stored = await Feed.Readers.FindAsync(shard, Name, default) ?? new FeedReader(Name, default);
        await Feed.Readers.TakeAsync(shard, stored with { Position = _read.Positions[shard] }, default);
    }

    public async Task<List<FailedItem>> SkipAllAsync(bool holdsDeletions = false)
    {
        var target = _target.Definition with { Minio = holdsDeletions ? new() { HoldsDeletions = true } : null };
        List<FailedItem> all = [];
        for (FailureCursor? next = new(Shard: 0); next is not null;)
        {
            (var items, next) =
                await FailedItems.Of(Services, target, new(FailureAction.Skip, null, null)).RunAsync(next, default);
            all.AddRange(items);
        }

        return all;
    }

    /// <summary>Starts the real workers, with the readers that a worker of this release or of 0.3.0 has left.</summary>
    public async Task DefineAsync(bool isOfThisRelease)
    {
        string more = isOfThisRelease ? ",\"Dropped\":0" : "";
        byte[] note = Encoding.UTF8.GetBytes($$"""{"Target":"{{Guid.Empty}}","Done":[]{{more}},"Running":null}""");
        foreach (var (shard, position) in _read.Positions.Index())
        {
            await Feed.Readers.TakeAsync(shard, new FeedReader(Name, position) { Note = note }, default);
        }

        await Services.Catalog.PutAsync(_target.Definition, _target.Definition.Variables!, default);
        await Poll.UntilAsync(() => Task.FromResult(Host.FindCached(Name) is not null), Poll.Limit, "it does not run");
    }

    public async ValueTask DisposeAsync()
    {
        await Services.Metadata.SetBucketSettingAsync(_bucket, BucketSettingNames.Replication, null, default);
        await Services.RemoveTargetAsync(Name, default);
        _objects.Dispose();
        Relay.Dispose();
    }

    private ReplicaRoute RouteOf(string key) =>
        new(Services, _target, _objects, Feed.Replication.ShardOf(_bucket, new(Encoding.UTF8.GetBytes(key))));
}
