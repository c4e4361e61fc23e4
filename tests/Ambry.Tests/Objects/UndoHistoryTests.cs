using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Undo;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>Restores in buckets with versioning, judged by the listing of versions before the accident.</summary>
public sealed class UndoHistoryTests : IAsyncLifetime
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly string[] Keys = ["a", "a/b", "ab"];

    private ObjectsWorld _world = null!;
    private byte _written;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 25)];

    private ShardedMetadataStore Store => _world.Shards;

    public async Task InitializeAsync()
    {
        _world = await ObjectsWorld.CreateAsync();
        await Store.Trash.ConfigureAsync(isOn: true, Day, null, default);
    }

    public Task DisposeAsync() => _world.DisposeAsync().AsTask();

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_moment_returns_with_all_its_versions_and_their_ids(int seed)
    {
        var random = new Random(seed);
        await ChangeAsync(random, 15);
        var (before, moment) = (await DescribeAsync(hasIds: true), Tick());
        await ChangeAsync(random, 15);
        await _world.SetVersioningAsync(VersioningMode.Enabled);

        string done = await RestoreAsync(plan => plan with { At = moment, MarkersSince = moment, DeletesNewer = true });

        (await DescribeAsync(hasIds: true)).ShouldBe(before, done);
        done.ShouldNotContain("Failed");
        await UndoTests.SweepAsync(_world, Store, 2 * Day);
        (await DescribeAsync(hasIds: true)).ShouldBe(before);
        _world.LiveBlobs.Count(blob => !DeletionLog.Contains(blob))
            .ShouldBe((await ListAsync()).Count(item => !item.Version!.IsDeleteMarker));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Deletions_of_keys_and_versions_are_undone_once(int seed)
    {
        var random = new Random(seed);
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await ChangeAsync(random, 20);
        _world.Routing.Time.Advance(TimeSpan.FromHours(1));
        var (before, since) = (await DescribeAsync(hasIds: true), Tick());
        if (seed % 2 == 0)
        {
            await _world.DeleteAsync(Keys[random.Next(Keys.Length)]);
        }

        await EmptyAsync(random);

        string done = await RestoreAsync(plan => plan with { Since = since, MarkersSince = since });

        (await DescribeAsync(hasIds: true)).ShouldBe(before, done);
        (await RestoreAsync(plan => plan with { Since = since, MarkersSince = since })).ShouldNotContain("Restored");
        (await DescribeAsync(hasIds: true)).ShouldBe(before);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task A_deleted_bucket_returns_with_its_history_once(int seed)
    {
        var random = new Random(seed);
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await ChangeAsync(random, 20);
        var (before, since, first) = (await DescribeAsync(hasIds: false), Tick(), await FindBucketAsync());
        await EmptyAsync(random);
        await _world.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);
        await _world.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default);
        await _world.SetVersioningAsync(first.Versioning);

        await RestoreAsync(FromFirst);
        (await RestoreAsync(FromFirst)).ShouldNotContain("Restored");

        await UndoTests.SweepAsync(_world, Store, 2 * Day);
        (await DescribeAsync(hasIds: false)).ShouldBe(before);
        _world.LiveBlobs.Count(blob => !DeletionLog.Contains(blob))
            .ShouldBe((await ListAsync()).Count(item => !item.Version!.IsDeleteMarker));

        RestorePlan FromFirst(RestorePlan plan) =>
            plan with { Source = new(first, default), IsSourceDeleted = true, Since = since };
    }

    [Fact]
    public async Task A_key_whose_newest_version_is_gone_does_not_show_an_older_one()
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await _world.PutWellAsync("key", [1]);
        var newest = await _world.PutWellAsync("key", [2]);
        var since = Tick();
        await EmptyAsync(new Random(1));
        await _world.Routing.Router.DeleteAsync(newest.Version.Blob.Id, default, default);

        (await RestoreAsync(plan => plan with { MarkersSince = since })).ShouldBe("1 Failed");

        (await ListAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_removed_marker_does_not_hide_the_present_object()
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await _world.PutWellAsync("key", [1]);
        await _world.DeleteAsync("key");
        var since = Tick();
        await RemoveAsync((await ListAsync())[0]);

        (await RestoreAsync(plan => plan with { Since = since, MarkersSince = since })).ShouldBe("1 Left");

        (await _world.ReadAsync("key")).ShouldBe([1]);
    }

    [Fact]
    public async Task A_moment_becomes_current_above_newer_versions_once()
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await _world.PutWellAsync("key", [1]);
        var moment = Tick();
        await _world.PutWellAsync("key", [2]);

        (await RestoreAsync(plan => plan with { At = moment, MarkersSince = moment })).ShouldBe("1 Restored");
        (await RestoreAsync(plan => plan with { At = moment, MarkersSince = moment })).ShouldBe("1 Unchanged");

        (await DescribeAsync(hasIds: false)).ShouldBe(["key 1", "key 2", "key 1"]);
    }

    [Fact]
    public async Task A_returning_version_is_charged_to_the_quota()
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await Store.Quotas.SetAsync(await FindBucketAsync(), new Quota(Objects: 1), default);
        await _world.PutWellAsync("one", [1]);
        await EmptyAsync(new Random(1));
        await _world.PutWellAsync("two", [2]);

        (await RestoreAsync(plan => plan)).ShouldBe("1 Failed");
    }

    [Fact]
    public async Task A_key_with_more_versions_than_a_page_returns_whole()
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        for (int i = 0; i < 80; i++)
        {
            await _world.PutWellAsync("key", [_written++]);
        }

        var before = await DescribeAsync(hasIds: true);
        await RemoveAsync((await ListAsync())[^1]);

        (await RestoreAsync(plan => plan)).ShouldBe("1 Restored");

        (await DescribeAsync(hasIds: true)).ShouldBe(before);
    }

    /// <summary>Returns a time at which nothing has happened.</summary>
    private DateTimeOffset Tick()
    {
        _world.Routing.Time.Advance(TimeSpan.FromMilliseconds(2));
        var now = _world.Routing.Time.GetUtcNow();
        _world.Routing.Time.Advance(TimeSpan.FromMilliseconds(2));
        return now;
    }

    private async Task ChangeAsync(Random random, int steps)
    {
        for (int step = 0; step < steps; step++)
        {
            Tick();
            var (key, listed) = (Keys[random.Next(Keys.Length)], await ListAsync());
            await (random.Next(10) switch
            {
                0 => _world.SetVersioningAsync(VersioningMode.Enabled),
                1 => _world.SetVersioningAsync(VersioningMode.Suspended),
                2 or 3 => _world.Store.DeleteObjectAsync(ObjectsWorld.Path(key), ObjectsWorld.Deletion, default)
                    .AsTask(),
                4 when listed.Count > 0 => RemoveAsync(listed[random.Next(listed.Count)]),
                _ => _world.PutWellAsync(key, [_written++]),
            });
        }
    }

    private async Task EmptyAsync(Random random)
    {
        foreach (var item in (await ListAsync()).OrderBy(_ => random.Next()))
        {
            await RemoveAsync(item);
        }
    }

    private async Task RemoveAsync(VersionListItem item) => (await Store.DeleteVersionAsync(
        await FindBucketAsync(), new(item.Key), VersionRef.Of(item.Version!), default, null, default))
        .Error.ShouldBe(MetadataError.None);

    private async Task<BucketRecord> FindBucketAsync() => (await Store.FindBucketAsync(ObjectsWorld.Bucket, default))!;

    private async Task<IReadOnlyList<VersionListItem>> ListAsync() =>
        (await Store.ListVersionsAsync(await FindBucketAsync(), new(default, default, default, null, 1000), default))
        .Items;

    private async Task<List<string>> DescribeAsync(bool hasIds)
    {
        var (bucket, lines) = (await FindBucketAsync(), new List<string>());
        foreach (var (key, version, _) in await ListAsync())
        {
            string content = version!.IsDeleteMarker
                ? "marker"
                : $"{(await _world.ReadAsync(StoredObject.Of(new(bucket.Ref, key), bucket, version)))[0]}";
            lines.Add($"{new ObjectKey(key)} {content}{(version.IsNull ? " null" : "")}"
                + (hasIds ? $" {version.Number} {version.LastModified:O}" : ""));
        }

        return lines;
    }

    private Task<string> RestoreAsync(Func<RestorePlan, RestorePlan> change)
    {
        Tick();
        return UndoTests.RestoreAsync(_world, Store, plan =>
        {
            Tick();
            return change(plan);
        });
    }
}
