using System.Text;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Metadata.Sites;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Sites;
using Ambry.Sites.Checks;
using Ambry.Sites.Group;
using Ambry.Sites.Wire;
using Ambry.Testing.Metadata;
using Ambry.Testing.Peers;
using Ambry.Testing.Router;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Testing.Simulation.Sites;

/// <summary>
/// One site: the product's node, object store, garbage collector and metadata, over blobs in memory and with a wall
/// clock of its own. For one thread only.
/// </summary>
internal sealed class SimulatedSite
{
    private const int ComparisonBegins = 9202;

    /// <summary>About one round of the clients.</summary>
    private static readonly TimeSpan UndoRetention = TimeSpan.FromSeconds(4);

    private readonly SiteWorld _world;
    private readonly SequentialIds _ids;
    private readonly MetadataOptions _options;
    private GarbageCollector _collector = null!;
    private Action _stop = () => { };
    private Task _running = Task.CompletedTask;

    public SimulatedSite(SiteWorld world, string name, int shardCount)
    {
        (_world, Name, _ids) = (world, name, new SequentialIds(world.Random.Next()));

        // One command in an entry lets the history attribute each change to its command.
        _options = new MetadataOptions { ShardCount = shardCount, BatchMaxCommands = 1 };
        (Address, Clock) = (name, new SiteWallClock(world.Time));
        Router = new InMemoryBlobRouter(_ids, Clock) { AfterPut = () => world.PauseAsync(20) };
        world.Network.Listeners[name] = this;
        Open(InMemoryMetadataStore.Create(_options, _ids, Clock));
        Start();
    }

    public string Name { get; }

    /// <summary>Change it only while the site is stopped.</summary>
    public string Address { get; set; }

    public SiteWallClock Clock { get; }

    public InMemoryBlobRouter Router { get; }

    public PlainSecrets Secrets { get; } = new();

    public InMemoryMetadataStore Store { get; private set; } = null!;

    public ObjectStore Objects { get; private set; } = null!;

    public SiteServices Services { get; private set; } = null!;

    public SiteNode Node { get; private set; } = null!;

    /// <summary>Is cancelled when the present node stops.</summary>
    public CancellationToken Stopped { get; private set; }

    public int Restores { get; private set; }

    public static ObjectPath PathOf(string bucket, string key) => new(bucket, Encoding.UTF8.GetBytes(key));

    public void Start()
    {
        var stop = new CancellationTokenSource();
        (_stop, Stopped) = (stop.Cancel, stop.Token);
        var logger = new RecordingLogger
        {
            OnLine = line =>
            {
                _world.Comparisons += line.EventId == ComparisonBegins ? 1 : 0;
                _world.Trace($"{Name}: {line.Text}");
            },
        };
        Services = new SiteServices(
            Store,
            Objects.OpenSites(Store.Sites),
            _world.Network.LinkOf(Name, Stopped),
            Secrets,
            _world.Options,
            _world.Metrics,
            _ids,
            Clock,
            logger);
        Node = new SiteNode(Services);
        _running = _world.WatchAsync(RunAsync(Node, Stopped));
    }

    public async Task StopAsync()
    {
        _world.Trace($"{Name} stops");
        _stop();
        await _running;
    }

    public SiteBackup BackUp() => new(Store.BackUp(Clock.GetUtcNow()), Router.Live, _world.History.Tick);

    public SiteBackup Snapshot() =>
        new(Store.Snapshot(Clock.GetUtcNow()), Router.Live, _world.History.Tick, IsSnapshot: true);

    /// <summary>Puts an earlier copy of the metadata in place, with its blobs. The site must be stopped.</summary>
    /// <param name="losesWrites">Whether the site may have changes that no peer has.</param>
    public async Task RestoreAsync(SiteBackup backup, bool losesWrites)
    {
        _world.Trace($"{Name} is restored, {(losesWrites ? "and may lose writes" : "after its peers have all")}");
        _world.Abandoned.Add((Store, Node));
        _world.History.Forget(this, losesWrites ? backup.Tick : null);
        foreach (var blob in backup.Blobs)
        {
            await Router.UndeleteAsync(blob, default);
        }

        Restores++;
        Open(backup.IsSnapshot
            ? await InMemoryMetadataStore.OpenAsync(backup.Shards, _options, _ids, Clock)
            : await InMemoryMetadataStore.RestoreAsync(backup.Shards, _options, _ids, Clock));
    }

    public async Task<bool> IsRestoringAsync() => (await Store.Sites.FindStateAsync(default))?.RestoredFrom is not null;

    public async Task<GroupView> ReadViewAsync() => await new Membership(Services).RequireAsync(default);

    public async Task<SiteMark> ReadMarkAsync() => new(
        (await Store.Sites.FindStateAsync(default))!.Site,
        await new SiteSurvey(Services, new Membership(Services)).ReadOwnAsync(default));

    /// <summary>The primary, the buckets and the shared settings, as this site has them.</summary>
    public async Task<string> DescribeControlAsync()
    {
        var group = (await ReadViewAsync()).Group;
        List<string> words = [FormattableString.Invariant($"epoch {group.Epoch} of {group.Primary}")];
        foreach (var bucket in Store.BucketCache.List())
        {
            words.Add(FormattableString.Invariant($"{bucket.Name}@{bucket.CreatedAt.ToUnixTimeMilliseconds()}"));
            words.AddRange(bucket.Settings.Select(one => $"{one.Key}={Encoding.Latin1.GetString(one.Value.Span)}"));
        }

        foreach (string prefix in SharedNames.Prefixes)
        {
            var settings = await Store.Settings.ListAsync(prefix, default);
            words.AddRange(settings.Select(one => $"{one.Name}={Encoding.Latin1.GetString(one.Value.Span)}"));
        }

        return string.Join(' ', words);
    }

    public async Task<int> CollectGarbageAsync() => await _collector.RunOnceAsync(default);

    public async Task ExpireFeedAsync()
    {
        _world.Trace($"the feed of {Name} expires");
        for (int shard = 0; shard < Store.ShardCount; shard++)
        {
            await Store.Feed.TrimAsync(shard, DateTimeOffset.UnixEpoch, bytesMax: 0, default);
        }
    }

    /// <summary>Returns random content, and notes it under a new ETag.</summary>
    public ObjectContent NewContent(int? sizeBytes = null)
    {
        var random = _world.Random;
        byte[] bytes = new byte[sizeBytes ?? (random.Next(10) == 0 ? 0 : random.Next(300))];
        random.NextBytes(bytes);
        string etag = Note(bytes);
        return new ObjectContent(new MemoryStream(bytes), bytes.Length, () => new ContentDigest(etag, []));
    }

    public string Note(byte[] content)
    {
        string etag = FormattableString.Invariant($"e{_world.Contents.Count}");
        _world.Contents.Add(etag, content);
        return etag;
    }

    public async Task<Outcome<StoredObject>> PutAsync(
        string bucket, string key, int? sizeBytes = null, IReadOnlyList<VersionField>? fields = null) =>
        await Objects.PutObjectAsync(
            PathOf(bucket, key),
            new PutObjectRequest(SiteWorld.Owner, NewContent(sizeBytes), [], [], default) { Fields = fields ?? [] },
            default);

    public async Task<Outcome<StoredObject>> FindAsync(string bucket, string key, string? versionId = null) =>
        await Objects.FindObjectAsync(PathOf(bucket, key), versionId, default);

    public async Task<Outcome<StoredObject>> DeleteAsync(
        string bucket, string key, string? versionId = null, bool bypasses = false) =>
        await Objects.DeleteObjectAsync(
            PathOf(bucket, key),
            new DeleteObjectRequest(SiteWorld.Owner, versionId, default) { BypassesGovernance = bypasses },
            default);

    /// <summary>All versions and delete markers of a bucket, in the order of a listing.</summary>
    public async Task<List<StoredObject>> ListAsync(string bucket, string prefix = "")
    {
        var query = new VersionListQuery(Encoding.UTF8.GetBytes(prefix), default, default, null, 1000);
        var page = (await Objects.ListVersionsAsync(bucket, query, default)).Value;
        SiteWorld.Demand(page is { IsTruncated: false }, $"{Name} cannot list all of {bucket}");
        return
        [
            .. page!.Items.Select(
                item => new StoredObject(new(bucket, item.Key), item.Version!, VersionIds.Format(item.Version!))),
        ];
    }

    private void Open(InMemoryMetadataStore store)
    {
        Store = store;
        store.Sites.Rules = PlantedRules.Of(_world.Defect);
        foreach (var shard in store.Shards)
        {
            shard.Machine.Rules = store.Sites.Rules;
        }

        Objects = new ObjectStore(store, Router, _ids, Clock, NullLogger<ObjectStore>.Instance);
        _collector = new GarbageCollector(store, Router, NullLogger<GarbageCollector>.Instance, Clock, 0, null);
        _world.History.Watch(this);
    }

    private async Task RunAsync(SiteNode node, CancellationToken stopped)
    {
        await (_world.HasUndo ? SimUndo.TurnOnAsync(Store, UndoRetention) : Task.CompletedTask);
        await node.IsInGroupAsync(default);
        while (!stopped.IsCancellationRequested)
        {
            await node.RunOnceAsync(default);
            await SimUndo.SweepAsync(Store, Clock);
            await CollectGarbageAsync();
            await Lanes.EndOfAsync(_world.Time.WaitAsync(TimeSpan.FromSeconds(1), stopped));
        }

        await node.DisposeAsync();
    }
}

/// <param name="Blobs">The blobs that were not deleted.</param>
/// <param name="Tick">Of the <see cref="SiteHistory"/>.</param>
/// <param name="IsSnapshot">Whether it is put back without the mark of a restore.</param>
internal sealed record SiteBackup(MemoryBackup Shards, IReadOnlyList<BlobId> Blobs, int Tick, bool IsSnapshot = false);

/// <summary>The end of a site's feed, and how far the site has merged those of its peers.</summary>
internal sealed record SiteMark(int Number, SiteProgress Progress)
{
    public bool HasMerged(SiteMark other) => other.Number == Number
        || (Progress.Merged.TryGetValue(other.Number, out string? cursor)
            && FeedCursor.TryParse(cursor)!.Covers(FeedCursor.TryParse(other.Progress.Heads)!));
}

/// <summary>The simulated time with a wall clock that may be wrong. The monotonic clock and timers are right.</summary>
internal sealed class SiteWallClock(SimTime time) : TimeProvider
{
    public TimeSpan Error { get; set; }

    public override long TimestampFrequency => time.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => time.GetUtcNow() + Error;

    public override long GetTimestamp() => time.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        time.CreateTimer(callback, state, dueTime, period);
}

/// <summary>Settings without a seal.</summary>
internal sealed class PlainSecrets : ISiteSecrets
{
    /// <summary>Selects the versions whose master key the site lacks.</summary>
    public Func<ObjectVersion, bool> LacksKeyOf { get; set; } = _ => false;

    /// <summary>The name of a setting that the site cannot store.</summary>
    public string? Unsealable { get; set; }

    public ValueTask<byte[]> ExportAsync(string name, ReadOnlyMemory<byte> stored, CancellationToken token) =>
        new(stored.ToArray());

    public ValueTask<byte[]> ImportAsync(string name, byte[] portable, CancellationToken token) =>
        name == Unsealable ? throw new IOException("it cannot be sealed") : new(portable);

    public byte[] JoinKeys(byte[] deciding, byte[] other) => deciding;

    public ValueTask<bool> HasKeyOfAsync(ObjectVersion version, CancellationToken token) => new(!LacksKeyOf(version));

    public ValueTask<bool> IsKeyUsedAsync(string name, CancellationToken token) => new(false);
}
