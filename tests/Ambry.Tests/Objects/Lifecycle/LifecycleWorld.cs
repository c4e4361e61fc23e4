using System.Text;
using Ambry.Gateway.Lifecycle;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Lifecycle;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata;
using Microsoft.Extensions.Time.Testing;
using Shouldly;

namespace Ambry.Tests.Objects.Lifecycle;

/// <summary>One bucket in the real state machine, a clock that the test drives, and a lifecycle worker.</summary>
internal sealed class LifecycleWorld : IAsyncDisposable
{
    private LifecycleWorld() => Worker = CreateWorker();

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2027, 3, 3, 10, 30, 0, TimeSpan.Zero));

    public InMemoryMetadataStore Store { get; } = InMemoryMetadataStore.Create(new MetadataOptions());

    public MetadataSamples Samples { get; } = new(seed: 20);

    public RecordingLogger Log { get; } = new();

    public LifecycleWorker Worker { get; }

    public Func<bool> MayExpire { get; set; } = () => true;

    public BucketRecord Bucket { get; private set; } = null!;

    public static async Task<LifecycleWorld> CreateAsync(VersioningMode mode, params string[] rules)
    {
        var world = new LifecycleWorld();
        var seed = new BucketSeed("bucket", "owner", "here", ShardCount: 0, world.Time.GetUtcNow());
        world.Bucket = (await world.Store.CreateBucketAsync(seed, default)).Bucket!;
        await world.SetAsync(BucketSettings.Versioning, BucketSettings.ToBytes(mode));
        await world.SetRulesAsync(rules);
        return world;
    }

    public LifecycleWorker CreateWorker(
        int removalsPerSecond = 0, TimeProvider? time = null, bool isLarge = false) => new(
        new LifecycleServices(Store, LifecycleDocument.RulesOf, new RandomIdSource(), time ?? Time, Log)
        {
            RemovalsPerSecond = removalsPerSecond,
            VersionsPerSkippedDay = isLarge ? 1 : long.MaxValue,
            MayExpireAsync = _ => new(MayExpire()),
        });

    public async Task SetAsync(string name, ReadOnlyMemory<byte>? value) =>
        Bucket = (await Store.SetBucketSettingAsync(Bucket, name, value, default)).Bucket.ShouldNotBeNull();

    public Task SetRulesAsync(params string[] rules) => SetAsync(
        BucketSettingNames.Lifecycle,
        LifecycleDocument.Parse(Encoding.UTF8.GetBytes(RuleXml.Document(rules)), null, "rule").ToStored());

    public async Task<ObjectVersion> PutAsync(string key, ObjectVersion? version = null)
    {
        var dated = (version ?? Samples.Version()) with { LastModified = Time.GetUtcNow() };
        var result = await Store.CommitObjectAsync(Bucket, MetadataSamples.Key(key), dated, default, default);
        return result.Version.ShouldNotBeNull();
    }

    public async Task DeleteAsync(string key) =>
        await Store.DeleteObjectAsync(Bucket, MetadataSamples.Key(key), default, NewMarker(), default);

    public MarkerSeed NewMarker() => new(Samples.Id(), Time.GetUtcNow(), "owner");

    /// <summary>Advances the clock and runs the worker until it is idle.</summary>
    public async Task PassAsync(double days)
    {
        Time.Advance(TimeSpan.FromDays(days));
        while (await Worker.RunOnceAsync(default) > 0)
        {
            Log.Warnings.ShouldBeEmpty();
        }
    }

    public async Task<LifecycleProgress?> FindProgressAsync() =>
        LifecycleProgress.Read(await Store.Settings.FindAsync(LifecycleProgress.NameOf(Bucket), default));

    /// <summary>All versions in listing order, as "key:etag". A delete marker has no ETag.</summary>
    public async Task<List<string>> ListAsync()
    {
        var all = new List<string>();
        var query = new VersionListQuery(default, default, default, VersionMarker: null, 1000);
        while (await Store.ListVersionsAsync(Bucket, query, default) is { Items: [.., var last] } page)
        {
            all.AddRange(page.Items.Select(item => $"{new ObjectKey(item.Key)}:{item.Version!.ETag}"));
            query = query with { KeyMarker = last.Key, VersionMarker = VersionRef.Of(last.Version!) };
        }

        return all;
    }

    public ValueTask DisposeAsync() => Store.DisposeAsync();
}
