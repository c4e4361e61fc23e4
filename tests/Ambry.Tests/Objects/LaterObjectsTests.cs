using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class LaterObjectsTests : RestoreTestBase
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task New_and_overwritten_keys_have_their_last_content(bool isCollected)
    {
        await BackUpAsync();
        await PutAsync("old", 2);
        await PutAsync("old", 3);
        byte[] large = RouterWorld.Bytes((3 * RouterWorld.ChunkBytes) + 5, seed: 2);
        await PutAsync("new", large);
        if (isCollected)
        {
            await World.CollectGarbageAsync();
        }

        (await RestoreAsync()).Added.ShouldBe(2);

        (await World.ReadAsync("old")).ShouldBe([3]);
        (await World.ReadAsync("new")).ShouldBe(large);
        (await Store.IsRebuiltAsync(default)).ShouldBeFalse();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Versions_return_once_and_in_order(bool wasEnabled)
    {
        await BackUpAsync();
        await PutAsync("old", 2);
        await World.SetVersioningAsync(VersioningMode.Enabled);
        await PutAsync("old", 3);
        if (wasEnabled)
        {
            await BackUpAsync();
        }

        await PutAsync("old", 4);
        await PutAsync("old", 5);
        var before = await VersionsAsync();

        await RestoreAsync();

        (await VersionsAsync()).Select(one => (one.ETag, one.IsNull))
            .ShouldBe(before.Select(one => (one.ETag, one.IsNull)));
    }

    [Fact]
    public async Task Keys_that_the_backup_knows_to_be_gone_stay_gone_also_in_the_next_restore()
    {
        await PutAsync("deleted", 1);
        await PutAsync("appended", 1);
        await World.AppendAsync("appended", [2]);
        await World.DeleteAsync("deleted");
        await World.DeleteAsync("appended");
        await World.RenameAsync("old", "renamed");
        for (int round = 0; round < 2; round++)
        {
            await BackUpAsync();
            (await RestoreAsync()).Added.ShouldBe(0);
            await PutAsync("other", 1);
        }
    }

    [Fact]
    public async Task The_leaked_blob_of_a_refused_put_replaces_nothing()
    {
        await LeakAsync();
        await BackUpAsync();

        await RestoreAsync();

        (await World.ReadAsync("old")).ShouldBe([1]);
    }

    [Fact]
    public async Task A_key_whose_blob_was_deleted_since_is_removed()
    {
        await BackUpAsync();
        await World.DeleteAsync("old");
        await World.CollectGarbageAsync();

        (await RestoreAsync()).Removed.ShouldBe(1);

        (await World.ReadAsync("old")).ShouldBeNull();
    }

    [Theory]
    [InlineData("old")]
    [InlineData("copy")]
    public async Task Later_uploads_and_appends_keep_their_pieces(string source)
    {
        await PutAsync("log", 7);
        if (source == "copy")
        {
            await World.RenameAsync("old", source);
        }

        string upload = await World.BeginUploadAsync("movie");
        var first = await World.PutPartAsync("movie", upload, 1, [5]);
        await BackUpAsync();
        var second = await World.SharePartAsync(source, "movie", upload, 2);
        await World.CompleteAsync("movie", upload, [first, second.Value!]);
        await World.AppendAsync("log", [8]);
        BlobId[] blobs = [.. World.LiveBlobs];

        await RestoreAsync();
        await World.DeleteAsync(source);
        await World.CollectGarbageAsync();

        World.LiveBlobs.ShouldBe(blobs, ignoreOrder: true);
        (await World.ReadAsync("movie")).ShouldBe([5, 1]);
        (await World.ReadAsync("log")).ShouldBe([7, 8]);
        (await Store.ListUploadsAsync(await BucketAsync(), new(default, default, default, null, 9), default))
            .Items.ShouldBeEmpty();
    }

    [Fact]
    public async Task Later_buckets_return_but_not_those_of_anotherStore()
    {
        await BackUpAsync();
        await CreateBucketAsync("empty");
        await FillBucketAsync("later");
        World.LoseMetadata();
        await FillBucketAsync(ObjectsWorld.Bucket);
        await FillBucketAsync("foreign");

        var report = await RestoreAsync();

        (report.Added, report.Foreign).ShouldBe((1, 2));
        report.CreatedBuckets.ShouldBe(["later"]);
        (await Store.IsRebuiltAsync(default)).ShouldBeTrue("the bucket has another id than its blobs");
    }

    [Fact]
    public async Task A_bucket_that_was_created_again_does_not_get_the_former_settings()
    {
        await Store.SetBucketSettingAsync(await BucketAsync(), BucketSettingNames.Tagging, new byte[1], default);
        await BackUpAsync();
        await World.DeleteAsync("old");
        await World.CollectGarbageAsync();
        await Store.DeleteBucketAsync(await BucketAsync(), default);
        await FillBucketAsync(ObjectsWorld.Bucket);

        await RestoreAsync();

        (await World.ReadAsync("key")).ShouldBe([1]);
        (await BucketAsync()).HasSetting(BucketSettingNames.Tagging).ShouldBeFalse();
    }

    [Fact]
    public async Task A_later_version_keeps_its_retention()
    {
        await BackUpAsync();
        await World.SetVersioningAsync(VersioningMode.Enabled);
        await Store.SetBucketSettingAsync(
            await BucketAsync(), BucketSettings.ObjectLock, new BucketLock(true, Days: 3).Encode(), default);
        await PutAsync("old", 2);
        var retention = ObjectLock.Of((await VersionsAsync())[0]).Retention.ShouldNotBeNull();

        await RestoreAsync();

        ObjectLock.Of((await VersionsAsync())[0]).Retention.ShouldBe(retention);
        BucketLock.Of(await BucketAsync()).ShouldNotBeNull();
    }

    [Fact]
    public async Task A_restore_that_stops_among_the_later_objects_does_not_open_and_can_be_repeated()
    {
        await BackUpAsync();
        await PutAsync("new", 1);
        var disk = new SimDisk();
        await Should.ThrowAsync<IOException>(() => RestoreAsync(disk, (_, _) =>
        {
            disk = disk.Crash(1);
            return Task.CompletedTask;
        }));

        (await Should.ThrowAsync<IOException>(() => OpenAsync(disk))).Message.ShouldContain("begin it again");
        (await RestoreAsync(disk)).Added.ShouldBe(1);
    }

    [Theory]
    [InlineData("new", 9)]
    [InlineData("old", 1)]
    public async Task Imported_versions_return_with_their_ids_below_the_versions_written_here(string key, byte current)
    {
        await World.SetVersioningAsync(VersioningMode.Enabled);
        (await Store.Imports.RequireUpgradeAsync(default)).ShouldBe(MetadataError.None);
        await BackUpAsync();
        foreach (byte day in (byte[])[9, 8, 7])
        {
            var put = ObjectsWorld.Request(World.Content([day]));
            var version = new ImportedVersion(
                VersionOrder.ImportedFrom + day, $"v{day}", DateTimeOffset.UnixEpoch.AddDays(day), put);
            (await World.Store.OpenImports(Store.Imports).InsertAsync(
                await BucketAsync(), new(ObjectsWorld.Path(key).Key), default, version, default))
                .ShouldBe(ObjectError.None);
            Tick();
        }

        await RestoreAsync();

        (await World.ReadAsync(key)).ShouldBe([current]);
        (await VersionsAsync()).Select(version => version.SourceId).OfType<string>().ShouldBe(["v9", "v8", "v7"]);
    }

    [Fact]
    public async Task Versions_that_an_earlier_release_imported_return_in_the_order_of_their_times()
    {
        await World.SetVersioningAsync(VersioningMode.Enabled);
        await Store.Imports.RequireUpgradeAsync(default);
        await Store.SetBucketSettingAsync(await BucketAsync(), BucketSettings.Imported, new byte[1], default);
        await BackUpAsync();
        var router = World.Routing.Router;
        var current = (await VersionsAsync())[0];
        var read = await router.GetPropertiesAsync(current.Blob.Id, default);
        ObjectBlobMetadata.TryDecode(read.UserMetadata, out var own);
        DateTimeOffset[] times = [DateTimeOffset.UnixEpoch.AddDays(9), DateTimeOffset.UnixEpoch.AddDays(8)];
        foreach (var time in times)
        {
            var root = own! with { ReferenceId = new(time.Day, 0, 0, new byte[8]), LastModified = time };
            root = root with { Mode = VersionMode.On };
            await router.PutAsync(new(ObjectStore.Account, ObjectStore.Container, root.Encode()), Stream.Null, default);
        }

        await RestoreAsync();

        (await VersionsAsync()).Select(version => version.LastModified).ShouldBe([current.LastModified, .. times]);
    }

    [Fact]
    public async Task A_later_version_is_held_because_its_lock_may_have_been_extended()
    {
        await LockGuardTests.LockAsync(World);
        await PutAsync("old", 2);
        await BackUpAsync();
        await PutAsync("old", 3);

        (await RestoreAsync()).HeldBuckets.ShouldBe([ObjectsWorld.Bucket]);

        (await VersionsAsync()).Select(version => ObjectLock.Of(version).LegalHold).ShouldBe([true, null, null]);
    }

    [Fact]
    public async Task A_later_imported_version_does_not_get_the_default_retention_that_its_import_spared_it()
    {
        await LockGuardTests.LockAsync(World);
        await Store.Imports.RequireUpgradeAsync(default);
        await BackUpAsync();
        var put = ObjectsWorld.Request(World.Content([2]));
        var imported = new ImportedVersion(VersionOrder.ImportedFrom + 1, "v1", DateTimeOffset.UnixEpoch, put);
        await World.Store.OpenImports(Store.Imports)
            .InsertAsync(await BucketAsync(), new(ObjectsWorld.Path("new").Key), default, imported, default);
        ObjectLock.Of((await VersionsAsync()).Single(one => one.IsImported)).Retention.ShouldBeNull();

        await RestoreAsync();

        ObjectLock.Of((await VersionsAsync()).Single(one => one.IsImported)).ShouldBe(new(LegalHold: true));
    }

    [Fact]
    public async Task A_later_version_from_a_slow_clock_is_kept_below_a_version_from_a_fast_one()
    {
        await World.SetVersioningAsync(VersioningMode.Enabled);
        var now = World.Routing.Time.GetUtcNow();
        World.Routing.Time.AdjustTime(now.AddSeconds(30));
        await PutAsync("key", 2);
        World.Routing.Time.AdjustTime(now);
        await BackUpAsync();
        await PutAsync("key", 3);
        var before = await VersionsAsync();

        await RestoreAsync();

        (await VersionsAsync()).Select(version => version.ETag)
            .ShouldBe([before[1].ETag, before[0].ETag, before[2].ETag]);
    }

    [Fact]
    public async Task An_append_from_a_slow_clock_follows_the_object_that_it_extends()
    {
        await BackUpAsync();
        World.Age();
        await PutAsync("log", 1);
        World.Routing.Time.AdjustTime(World.Routing.Time.GetUtcNow().AddSeconds(-5));
        await World.AppendAsync("log", [2]);

        await RestoreAsync();

        (await World.ReadAsync("log")).ShouldBe([1, 2]);
    }

    [Fact]
    public async Task A_later_bucket_that_was_created_again_keeps_the_content_of_a_lost_copy()
    {
        await BackUpAsync();
        await FillBucketAsync("later");
        await World.Store.CopyObjectAsync(
            ObjectsWorld.Path("key", "later"),
            ObjectsWorld.Path("copy"),
            _ => new("owner", [], [], null, default),
            default);
        await World.Store.DeleteObjectAsync(ObjectsWorld.Path("key", "later"), ObjectsWorld.Deletion, default);
        await World.Store.DeleteBucketAsync("later", default);
        Tick();
        await FillBucketAsync("later");

        (await RestoreAsync()).EarlierBuckets.Keys.ShouldBe(["later-earlier-1"]);

        var found = await World.Store.FindObjectAsync(ObjectsWorld.Path("key", "later-earlier-1"), default);
        (await World.ReadAsync(found.Value.ShouldNotBeNull())).ShouldBe([1]);
    }
}
