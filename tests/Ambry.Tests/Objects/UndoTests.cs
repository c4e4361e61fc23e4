using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Objects.Undo;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class UndoTests : IAsyncLifetime
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private ObjectsWorld _world = null!;

    private ShardedMetadataStore Store => _world.Shards;

    public async Task InitializeAsync()
    {
        _world = await ObjectsWorld.CreateAsync();
        await Store.Trash.ConfigureAsync(isOn: true, Day, null, default);
    }

    public Task DisposeAsync() => _world.DisposeAsync().AsTask();

    [Theory]
    [InlineData(null, null, 23, 0)]
    [InlineData(null, null, 25, 1)]
    [InlineData(1, null, 2, 1)]
    [InlineData(48, null, 47, 0)]
    [InlineData(48, 1, 2, 1)]
    [InlineData(null, 3, 2, 0)]
    public async Task A_row_stays_for_its_buckets_retention_unless_a_disk_needs_the_space(
        int? ownHours, int? pressedHours, int hours, int released)
    {
        if (ownHours is { } own)
        {
            byte[] value = UndoPolicy.ToBucketSetting(TimeSpan.FromHours(own));
            await _world.Store.SetBucketSettingAsync(ObjectsWorld.Bucket, UndoPolicy.BucketSetting, value, default);
        }

        await DeleteAsync("key");
        await _world.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);

        (await SweepAsync(_world, Store, TimeSpan.FromHours(hours), pressedHours * TimeSpan.FromHours(1)))
            .ShouldBe(released);
        _world.LiveBlobs.Count.ShouldBe(1 - released);
        (await Store.Trash.ListBucketsAsync(default)).Count.ShouldBe(hours > (ownHours ?? 24) ? 0 : 1);
    }

    [Fact]
    public async Task Above_the_limit_the_bucket_with_the_most_rows_loses_its_oldest()
    {
        await _world.Store.CreateBucketAsync("quiet", "owner", "here", default);
        var quiet = ObjectsWorld.Path("key", "quiet");
        await _world.Store.PutObjectAsync(quiet, ObjectsWorld.Request(_world.Content([1])), default);
        await _world.Store.DeleteObjectAsync(quiet, ObjectsWorld.Deletion, default);
        for (int i = 0; i < 20; i++)
        {
            await DeleteAsync("busy");
        }

        var before = await ListAsync();
        long bytes = (await TrashSweep.ReadAsync(Store, default)).Tallies.Sum(one => one.Tally.StoredBytes);

        (await SweepAsync(_world, Store, default, bytesMax: bytes * 3 / 4)).ShouldBe(6);

        var after = await ListAsync();
        after.Rows.Select(row => row.Id).ShouldBe(before.Rows.Take(14).Select(row => row.Id));
        after.Horizon.ShouldBe(before.Rows[14].Removal.At);
    }

    [Theory]
    [InlineData(100_000, 0)]
    [InlineData(20_000, 20)]
    [InlineData(10, 21)]
    public async Task A_disk_gets_its_space_from_the_bucket_that_keeps_most(long sparedBytes, int released)
    {
        await _world.Store.CreateBucketAsync("quiet", "owner", "here", default);
        var quiet = ObjectsWorld.Path("key", "quiet");
        await _world.Store.PutObjectAsync(quiet, ObjectsWorld.Request(_world.Content([1])), default);
        await _world.Store.DeleteObjectAsync(quiet, ObjectsWorld.Deletion, default);
        for (int i = 0; i <= 20; i++)
        {
            await _world.PutWellAsync("busy", new byte[2000]);
        }

        var sweep = new TrashSweep(Store, _world.Routing.Time, NullLogger.Instance) { SparedBytes = sparedBytes };
        await Store.GetIdentityAsync(default);
        _world.Routing.Time.Advance(TimeSpan.FromMinutes(2));
        var (tallies, _) = await TrashSweep.ReadAsync(Store, default);

        (await sweep.RunAsync(tallies, Store.Trash.Policy!, TimeSpan.FromMinutes(1), long.MaxValue, default))
            .ShouldBe(released);
        (await ListAsync()).Rows.Count.ShouldBe(released == 0 ? 20 : 0);
    }

    [Fact]
    public async Task A_pause_keeps_nothing_and_moves_the_horizon_past_it()
    {
        await Store.Trash.ConfigureAsync(isOn: false, Day, null, default);
        await DeleteAsync("key");
        await Store.Trash.ConfigureAsync(isOn: true, Day, null, default);
        await _world.CollectGarbageAsync();

        _world.LiveBlobs.ShouldBeEmpty();
        (await ListAsync()).Horizon.ShouldBe(_world.Routing.Time.GetUtcNow());
    }

    [Fact]
    public async Task Deleted_keys_return_over_several_steps_and_a_second_run_changes_nothing()
    {
        await DeleteAsync("earlier");
        var since = _world.Routing.Time.GetUtcNow();
        for (int i = 0; i < 1100; i++)
        {
            await DeleteAsync($"key/{i}");
        }

        await _world.PutWellAsync("key/7", [7]);

        (await RestoreAsync(_world, Store, plan => plan with { Since = since, IsDryRun = true }))
            .ShouldBe("1099 Restored, 1 Skipped");
        (await RestoreAsync(_world, Store, plan => plan with { Since = since })).ShouldBe("1099 Restored, 1 Skipped");
        (await RestoreAsync(_world, Store)).ShouldBe("1 Restored, 1099 Unchanged, 1 Skipped");
        (await _world.ReadAsync("key/7")).ShouldBe([7]);
    }

    [Fact]
    public async Task A_moment_under_another_prefix_has_the_unchanged_keys_too()
    {
        await _world.PutWellAsync("a/same", [1]);
        await _world.PutWellAsync("a/changed", [2]);
        var moment = _world.Routing.Time.GetUtcNow();
        _world.Routing.Time.Advance(TimeSpan.FromMilliseconds(1));
        await _world.PutWellAsync("a/changed", [3]);
        await _world.PutWellAsync("a/new", [4]);

        string done = await RestoreAsync(_world, Store, plan => plan with
        {
            Source = plan.Source with { Prefix = "a/"u8.ToArray() },
            At = moment,
            TargetPrefix = "a/then/"u8.ToArray(),
        });

        done.ShouldBe("2 Restored");
        (await _world.ReadAsync("a/then/same")).ShouldBe([1]);
        (await _world.ReadAsync("a/then/changed")).ShouldBe([2]);
        (await _world.ReadAsync("a/changed")).ShouldBe([3]);
    }

    [Theory]
    [InlineData(VersioningMode.Enabled)]
    [InlineData(VersioningMode.Suspended)]
    public async Task With_versioning_the_newest_version_returns_from_behind_its_markers(VersioningMode mode)
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await DeleteAsync("earlier");
        var since = _world.Routing.Time.GetUtcNow();
        var old = await _world.PutWellAsync("key", [5]);
        await _world.PutWellAsync("key", [6]);
        await _world.SetVersioningAsync(mode);
        await DeleteAsync("key");
        await _world.DeleteAsync("key");
        await _world.Store.DeleteObjectAsync(old.Path, new("owner", old.VersionId, default), default);

        await RestoreAsync(_world, Store, plan => plan with { MarkersSince = since });

        (await _world.ReadAsync("key")).ShouldBe([1]);
        (await _world.ReadAsync("earlier")).ShouldBeNull();
    }

    [Fact]
    public async Task An_append_after_the_start_of_a_restore_stays()
    {
        await _world.PutWellAsync("key", [1]);
        var moment = _world.Routing.Time.GetUtcNow();
        _world.Routing.Time.Advance(Day);
        await _world.PutWellAsync("key", [2]);
        _world.Routing.Time.Advance(Day);
        await _world.AppendAsync("key", [3]);

        (await RestoreAsync(_world, Store, plan => plan with { At = moment, StartedAt = moment + Day }))
            .ShouldBe("1 Skipped");
    }

    [Fact]
    public async Task Renames_and_copies_onto_the_same_key_count_no_content()
    {
        await _world.PutWellAsync("a", [1, 2, 3]);
        await _world.RenameAsync("a", "b");
        await _world.CopyAsync("b", "b");
        await _world.DeleteAsync("b");

        (await TrashSweep.ReadAsync(Store, default)).Tallies.Sum(one => one.Tally.ContentBytes).ShouldBe(3);
    }

    [Fact]
    public async Task The_last_run_of_deletions_ends_at_a_long_pause()
    {
        foreach (int minutes in (int[])[30, 8, 8, 600])
        {
            await DeleteAsync($"{_world.Routing.Time.GetUtcNow():O}");
            _world.Routing.Time.Advance(TimeSpan.FromMinutes(minutes));
        }

        var bucket = (await Store.FindBucketAsync(ObjectsWorld.Bucket, default))!;
        var since = await _world.Store.OpenUndo(Store).FindLastRunAsync(bucket, default);

        (await RestoreAsync(_world, Store, plan => plan with { Since = since })).ShouldBe("3 Restored");
    }

    [Fact]
    public async Task A_deleted_object_names_the_blobs_that_it_shares_as_parts()
    {
        var source = await _world.PutWellAsync("source", [1]);
        await _world.CopyAsync("source", "key");
        await _world.AppendAsync("key", [2]);
        await _world.DeleteAsync("key");

        (await _world.Store.OpenUndo(Store).ListSourcesAsync((await ListAsync()).Rows[0], default))
            .ShouldBe([source.Version.Blob.Id]);
    }

    [Fact]
    public async Task A_quota_ignores_rows_and_charges_a_restore()
    {
        var bucket = (await Store.FindBucketAsync(ObjectsWorld.Bucket, default))!;
        await Store.Quotas.SetAsync(bucket, new Quota(Objects: 1), default);
        await DeleteAsync("one");
        await _world.PutWellAsync("two", [2]);

        (await RestoreAsync(_world, Store)).ShouldBe("1 Failed");

        await SweepAsync(_world, Store, 2 * Day);
        _world.LiveBlobs.Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_row_whose_blob_is_gone_is_not_restored()
    {
        await DeleteAsync("key");
        await _world.Routing.Router.DeleteAsync(_world.LiveBlobs[0], default, default);

        (await RestoreAsync(_world, Store)).ShouldBe("1 Failed");
    }

    [Fact]
    public async Task A_store_with_only_rows_is_not_rebuilt()
    {
        await DeleteAsync("key");
        await _world.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);
        var rebuilder = new MetadataRebuilder(
            _world.Listing, Store, _world.Routing.Router, _world.Routing.Time, NullLogger<MetadataRebuilder>.Instance);

        (await rebuilder.RunAsync(new() { BlobsPerSecond = 0 }, default)).Error.ShouldBe(RebuildError.NotEmpty);
    }

    [Fact]
    public async Task A_rebuild_gives_keys_to_the_objects_of_a_restored_bucket()
    {
        var first = (await Store.FindBucketAsync(ObjectsWorld.Bucket, default))!;
        await DeleteAsync("key");
        await DeleteAsync("log");
        await _world.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);
        await _world.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default);
        await RestoreAsync(_world, Store, plan => plan with { Source = new(first, default) });
        await _world.AppendAsync("log", [2]);
        await _world.Store.CreateBucketAsync("bucket-earlier-1", "other", "here", default);
        await _world.Store.PutObjectAsync(
            ObjectsWorld.Path("key", "bucket-earlier-1"), ObjectsWorld.Request(_world.Content([9])), default);
        _world.LoseMetadata();

        await MetadataRebuilderTests.RebuildAsync(_world);

        var found = await _world.Store.FindObjectAsync(ObjectsWorld.Path("key", "bucket-earlier-2"), default);
        (await _world.ReadAsync(found.Value.ShouldNotBeNull())).ShouldBe([1]);
        int blobs = _world.LiveBlobs.Count;
        await _world.Store.DeleteObjectAsync(
            ObjectsWorld.Path("log", "bucket-earlier-2"), ObjectsWorld.Deletion, default);
        await _world.CollectGarbageAsync();
        _world.LiveBlobs.Count.ShouldBe(blobs, "the appended object shares the content");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_scan_does_not_query_a_busy_key_for_each_blob(bool isMultipart)
    {
        const int Writes = 400;
        for (int i = 0; i < Writes; i++)
        {
            if (isMultipart)
            {
                string upload = await _world.BeginUploadAsync("key");
                await _world.CompleteAsync("key", upload, [await _world.PutPartAsync("key", upload, 1, [1])]);
            }
            else
            {
                await _world.PutWellAsync("key", [1]);
            }
        }

        var blobs = _world.LiveBlobs.ToHashSet();
        var read = await _world.Routing.Router.GetPropertiesAsync(_world.LiveBlobs[0], default);
        await _world.Routing.PutAsync([9], new(1, 1, read.UserMetadata));
        _world.Age();
        int queries = 0;
        _world.Metadata.UseFault = () =>
        {
            Interlocked.Increment(ref queries);
            return MetadataError.None;
        };

        (await _world.ScanAsync()).Deleted.Blobs.ShouldBe(1);

        blobs.SetEquals(_world.LiveBlobs).ShouldBeTrue();
        queries.ShouldBeLessThan(Writes / 2);
    }

    /// <summary>Restores the deleted keys of the bucket, and counts the outcomes.</summary>
    internal static async Task<string> RestoreAsync(
        ObjectsWorld world, ShardedMetadataStore store, Func<RestorePlan, RestorePlan>? change = null)
    {
        var bucket = (await store.FindBucketAsync(ObjectsWorld.Bucket, default))!;
        var plan = new RestorePlan(new(bucket, default), bucket, world.Routing.Time.GetUtcNow());
        var (step, outcomes) = (new RestoreStep([], null), new List<RestoreOutcome>());
        do
        {
            step = await world.Store.OpenUndo(store).RestoreAsync(
                change?.Invoke(plan) ?? plan, step.Next, (_, _) => Task.FromResult<string?>(null), default);
            outcomes.AddRange(step.Keys.Select(key => key.Outcome));
        }
        while (step.Next is not null);
        return string.Join(", ", outcomes.Order().CountBy(one => one).Select(pair => $"{pair.Value} {pair.Key}"));
    }

    internal static async Task<long> SweepAsync(
        ObjectsWorld world,
        ShardedMetadataStore store,
        TimeSpan after,
        TimeSpan? pressed = null,
        long bytesMax = long.MaxValue)
    {
        var (sweep, policy) = (new TrashSweep(store, world.Routing.Time, NullLogger.Instance), store.Trash.Policy!);
        await store.GetIdentityAsync(default);
        world.Routing.Time.Advance(after);
        var (tallies, _) = await TrashSweep.ReadAsync(store, default);
        long released = await sweep.RunAsync(tallies, policy, pressed, bytesMax, default);
        await sweep.ForgetAsync((await TrashSweep.ReadAsync(store, default)).Tallies, policy, default);
        await world.CollectGarbageAsync();
        return released;
    }

    private async Task DeleteAsync(string key)
    {
        await _world.PutWellAsync(key, [1]);
        await _world.DeleteAsync(key);
        _world.Routing.Time.Advance(TimeSpan.FromMilliseconds(1));
    }

    private async Task<TrashPage> ListAsync() => await _world.Store.OpenUndo(Store)
        .ListAsync(new((await Store.FindBucketAsync(ObjectsWorld.Bucket, default))!, default), null, 100, default);
}
