using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Objects;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>Locks against stale gateways, wrong clocks and a lost metadata store.</summary>
public sealed class LockGuardTests
{
    private static readonly BucketLock TenDays = new(IsCompliance: true, Days: 10);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Commands_of_a_stale_or_older_gateway_leave_a_locked_null_version(bool isNoncurrent)
    {
        var (samples, key) = (new MetadataSamples(1), MetadataSamples.Key("k"));
        var marker = new MarkerSeed(samples.Id(), MetadataSamples.Time, "o");
        var (id, version) = (new BucketId(1), samples.Version());
        Command[] commands =
        [
            new CommitObjectCommand(id, key, samples.Version(), default, VersioningMode.Off),
            new DeleteObjectCommand(id, key, default, VersioningMode.Off, marker),
            new DeleteObjectCommand(id, key, default, VersioningMode.Suspended, marker),
            new DeleteVersionCommand(id, key, VersionRef.Null, default),
            new ExchangeCommand(id, key, version.ReferenceId, null, Absorbs: false),
            new ExchangeCommand(id, key, version.ReferenceId, samples.Version(), Absorbs: true),
        ];
        foreach (var command in commands)
        {
            await using var store = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 1 });
            var bucket = await BackupTesting.BucketAsync(store, "bucket");
            await BackupTesting.CommitAsync(store, bucket, key, version);
            await store.SetLockAsync(
                bucket, key, version, new(TenDays.RetentionFrom(marker.Now)), new(marker.Now), default);
            var newer = new CommitObjectCommand(id, key, samples.Version(), default, VersioningMode.Enabled);
            await (isNoncurrent ? store.Shards[0].SubmitAsync(CommandCodec.Encode(newer), default) : default);

            await store.Shards[0].SubmitAsync(CommandCodec.Encode(command), default);

            var found = await store.FindVersionAsync(bucket, key, VersionRef.Null, default);
            found.Version.ShouldNotBeNull(command.ToString()).ReferenceId.ShouldBe(version.ReferenceId);
            (await store.ReadGarbageQueueAsync(0, 0, 1, default)).ShouldBeEmpty();
        }
    }

    [Fact]
    public async Task A_lifecycle_rule_removes_a_version_only_after_its_retention()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var store = world.LoseMetadata();
        var bucket = await BackupTesting.BucketAsync(store, "bucket");
        await LockAsync(world);
        var (old, newer) = ((await world.PutWellAsync("k", [1])).Version, (await world.PutWellAsync("k", [2])).Version);
        var expiry = new Expiry(ExpiryKind.Noncurrent, VersionRef.Of(old), old.ReferenceId, [], newer.Number, 1);

        foreach (var (days, expected) in new[] { (9, MetadataError.Locked), (10, MetadataError.None) })
        {
            var seed = new MarkerSeed(Guid.Empty, old.LastModified.AddDays(days), "o");
            (await store.ExpireAsync(bucket, MetadataSamples.Key("k"), expiry, seed, default)).Error.ShouldBe(expected);
        }
    }

    [Theory]
    [InlineData(365)]
    [InlineData(-365)]
    public void A_jump_of_the_clock_shortens_no_lock_until_it_has_lasted_a_day(int days)
    {
        var time = new SkewedClock();
        var clock = new LockClock(time, NullLogger.Instance);
        var bucket = new BucketRecord(new BucketId(1), "b", default, "o", "r", 1);
        bucket = bucket with { Settings = bucket.Settings.Add(BucketSettings.ObjectLock, TenDays.Encode()) };

        time.Skew = TimeSpan.FromDays(days);
        clock.Check(false).Now.ShouldBeLessThanOrEqualTo(MetadataSamples.Time);
        ObjectLock.Of(clock.ApplyDefault(bucket, [])).Retention!.Value.Until
            .ShouldBeGreaterThanOrEqualTo(MetadataSamples.Time.AddDays(10));

        time.Elapsed = TimeSpan.FromDays(1);
        clock.Check(false).Now.ShouldBe(time.GetUtcNow());
        ObjectLock.Of(clock.ApplyDefault(bucket, [])).Retention!.Value.Until.ShouldBe(time.GetUtcNow().AddDays(10));
    }

    [Fact]
    public async Task A_rebuild_brings_back_every_version_with_its_retention_and_a_hold()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var written = new List<StoredObject> { await world.PutWellAsync("k", [0]) };
        await LockAsync(world);
        for (byte i = 1; i < 4; i++)
        {
            world.Age();
            written.Insert(0, await world.PutWellAsync("k", [i]));
        }

        world.LoseMetadata();
        await MetadataRebuilderTests.RebuildAsync(world, options => options.KeysPerPass = 2);

        var listed = await world.Store.ListVersionsAsync("bucket", new(default, default, default, null, 10), default);
        listed.Value!.Items.Select(item => (item.Version!.Blob, ObjectLock.Of(item.Version))).ShouldBe(
            written.Select(old => (old.Version.Blob, ObjectLock.Of(old.Version) with { LegalHold = true })));
        BucketLock.Of((await world.Store.FindBucketAsync("bucket", default)).Value!).ShouldNotBeNull();
    }

    internal static async Task LockAsync(ObjectsWorld world)
    {
        await world.SetVersioningAsync(VersioningMode.Enabled);
        (await world.Store.SetBucketSettingAsync(
            "bucket", BucketSettings.ObjectLock, TenDays.Encode(), default)).Error.ShouldBe(ObjectError.None);
    }

    private sealed class SkewedClock : TimeProvider
    {
        public TimeSpan Elapsed { get; set; }

        public TimeSpan Skew { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Elapsed.Ticks;

        public override DateTimeOffset GetUtcNow() => MetadataSamples.Time + Elapsed + Skew;
    }
}
