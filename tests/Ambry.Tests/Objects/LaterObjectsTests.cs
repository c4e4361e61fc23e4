using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Tests.Metadata.Snapshots;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>A real backup and restore, over blobs in memory.</summary>
public sealed class LaterObjectsTests : IAsyncLifetime
{
    private ObjectsWorld _world = null!;
    private LocalMetadataStore _store = null!;
    private byte[] _backup = [];

    public async Task InitializeAsync()
    {
        _world = await ObjectsWorld.CreateAsync();
        await OpenAsync(new SimDisk());
        await CreateBucketAsync(ObjectsWorld.Bucket);
        await PutAsync("old", 1);
    }

    public Task DisposeAsync() => _store.DisposeAsync().AsTask();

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
            await _world.CollectGarbageAsync();
        }

        (await RestoreAsync()).Added.ShouldBe(2);

        (await _world.ReadAsync("old")).ShouldBe([3]);
        (await _world.ReadAsync("new")).ShouldBe(large);
        (await _store.IsRebuiltAsync(default)).ShouldBeFalse();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Versions_return_once_and_in_order(bool wasEnabled)
    {
        await BackUpAsync();
        await PutAsync("old", 2);
        await _world.SetVersioningAsync(VersioningMode.Enabled);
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
        await _world.AppendAsync("appended", [2]);
        await _world.DeleteAsync("deleted");
        await _world.DeleteAsync("appended");
        await _world.RenameAsync("old", "renamed");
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

        (await _world.ReadAsync("old")).ShouldBe([1]);
    }

    [Fact]
    public async Task A_key_whose_blob_was_deleted_since_is_removed()
    {
        await BackUpAsync();
        await _world.DeleteAsync("old");
        await _world.CollectGarbageAsync();

        (await RestoreAsync()).Removed.ShouldBe(1);

        (await _world.ReadAsync("old")).ShouldBeNull();
    }

    [Theory]
    [InlineData("old")]
    [InlineData("copy")]
    public async Task Later_uploads_and_appends_keep_their_pieces(string source)
    {
        await PutAsync("log", 7);
        if (source == "copy")
        {
            await _world.RenameAsync("old", source);
        }

        string upload = await _world.BeginUploadAsync("movie");
        var first = await _world.PutPartAsync("movie", upload, 1, [5]);
        await BackUpAsync();
        var second = await _world.SharePartAsync(source, "movie", upload, 2);
        await _world.CompleteAsync("movie", upload, [first, second.Value!]);
        await _world.AppendAsync("log", [8]);
        BlobId[] blobs = [.. _world.LiveBlobs];

        await RestoreAsync();
        await _world.DeleteAsync(source);
        await _world.CollectGarbageAsync();

        _world.LiveBlobs.ShouldBe(blobs, ignoreOrder: true);
        (await _world.ReadAsync("movie")).ShouldBe([5, 1]);
        (await _world.ReadAsync("log")).ShouldBe([7, 8]);
        (await _store.ListUploadsAsync(await BucketAsync(), new(default, default, default, null, 9), default))
            .Items.ShouldBeEmpty();
    }

    [Fact]
    public async Task Later_buckets_return_but_not_those_of_another_store()
    {
        await BackUpAsync();
        await CreateBucketAsync("empty");
        await FillBucketAsync("later");
        _world.LoseMetadata();
        await FillBucketAsync(ObjectsWorld.Bucket);
        await FillBucketAsync("foreign");

        var report = await RestoreAsync();

        (report.Added, report.Foreign).ShouldBe((1, 2));
        report.CreatedBuckets.ShouldBe(["later"]);
        (await _store.IsRebuiltAsync(default)).ShouldBeTrue("the bucket has another id than its blobs");
    }

    [Fact]
    public async Task A_bucket_that_was_created_again_does_not_get_the_former_settings()
    {
        await _store.SetBucketSettingAsync(await BucketAsync(), BucketSettingNames.Tagging, new byte[1], default);
        await BackUpAsync();
        await _world.DeleteAsync("old");
        await _world.CollectGarbageAsync();
        await _store.DeleteBucketAsync(await BucketAsync(), default);
        await FillBucketAsync(ObjectsWorld.Bucket);

        await RestoreAsync();

        (await _world.ReadAsync("key")).ShouldBe([1]);
        (await BucketAsync()).HasSetting(BucketSettingNames.Tagging).ShouldBeFalse();
    }

    [Fact]
    public async Task A_later_version_keeps_its_retention()
    {
        await BackUpAsync();
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await _store.SetBucketSettingAsync(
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

    private void Tick() => _world.Routing.Time.Advance(TimeSpan.FromSeconds(1));

    private async Task OpenAsync(SimDisk disk) =>
        _world.UseMetadata(_store = await BackupTesting.OpenAsync(disk, shards: 2, _world.Routing.Time));

    [Theory]
    [InlineData("new", 9)]
    [InlineData("old", 1)]
    public async Task Imported_versions_return_with_their_ids_below_the_versions_written_here(string key, byte current)
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        (await _store.Imports.RequireUpgradeAsync(default)).ShouldBe(MetadataError.None);
        await BackUpAsync();
        foreach (byte day in (byte[])[9, 8, 7])
        {
            var put = ObjectsWorld.Request(_world.Content([day]));
            var version = new ImportedVersion(
                VersionOrder.ImportedFrom + day, $"v{day}", DateTimeOffset.UnixEpoch.AddDays(day), put);
            (await _world.Store.OpenImports(_store.Imports).InsertAsync(
                await BucketAsync(), new(ObjectsWorld.Path(key).Key), default, version, default))
                .ShouldBe(ObjectError.None);
            Tick();
        }

        await RestoreAsync();

        (await _world.ReadAsync(key)).ShouldBe([current]);
        (await VersionsAsync()).Select(version => version.SourceId).OfType<string>().ShouldBe(["v9", "v8", "v7"]);
    }

    [Fact]
    public async Task Versions_that_an_earlier_release_imported_return_in_the_order_of_their_times()
    {
        await _world.SetVersioningAsync(VersioningMode.Enabled);
        await _store.Imports.RequireUpgradeAsync(default);
        await _store.SetBucketSettingAsync(await BucketAsync(), BucketSettings.Imported, new byte[1], default);
        await BackUpAsync();
        var router = _world.Routing.Router;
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
    public async Task A_later_object_keeps_the_content_that_it_shares_with_a_row_of_undo()
    {
        await _store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        await _world.DeleteAsync("old");
        await BackUpAsync();
        await UndoTests.RestoreAsync(_world, _store);
        await _world.AppendAsync("old", [2]);
        _world.Routing.Time.AdjustTime(_world.Routing.Time.GetUtcNow().AddDays(2));

        await RestoreAsync();
        await _store.Trash.RefreshAsync(default);
        (await UndoTests.SweepAsync(_world, _store, TimeSpan.FromHours(1))).ShouldBe(0, "the retention begins anew");
        (await UndoTests.SweepAsync(_world, _store, TimeSpan.FromDays(2))).ShouldBe(1);

        (await _world.ReadAsync("old")).ShouldBe([1, 2]);
    }

    [Fact]
    public async Task With_undo_a_bucket_that_was_created_again_replaces_the_earlier_one_which_is_kept()
    {
        await _store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        await BackUpAsync();
        await _world.DeleteAsync("old");
        await _world.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);
        await FillBucketAsync(ObjectsWorld.Bucket);

        (await RestoreAsync()).RefusedBuckets.ShouldBeEmpty();

        (await _world.ReadAsync("key")).ShouldBe([1]);
        var earlier = (await _store.Trash.ListBucketsAsync(default)).Single().Record;
        $"{(await _store.Trash.WalkAsync(new(earlier, default), default).SingleAsync()).Key}".ShouldBe("old");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task The_undo_of_an_overwrite_can_be_repeated(byte wanted)
    {
        await EnableUndoAsync();
        await BackUpAsync();
        List<DateTimeOffset> moments = [];
        foreach (byte content in (byte[])[2, 3])
        {
            moments.Add(_world.Routing.Time.GetUtcNow().AddMilliseconds(-1));
            await PutAsync("old", content);
        }

        (await RestoreAsync()).Added.ShouldBe(1);

        (await _world.ReadAsync("old")).ShouldBe([3]);
        await _store.Trash.RefreshAsync(default);
        await UndoTests.RestoreAsync(_world, _store, plan => plan with { At = moments[wanted - 1] });
        await UndoTests.SweepAsync(_world, _store, TimeSpan.FromHours(25));
        (await _world.ReadAsync("old")).ShouldBe([wanted]);
        _world.LiveBlobs.Count.ShouldBe(1);
    }

    [Theory]
    [InlineData("absorbed")]
    [InlineData("shared")]
    [InlineData("shared twice")]
    public async Task The_rows_of_a_restore_take_no_content_from_a_later_append(string how)
    {
        await EnableUndoAsync();
        await BackUpAsync();

        // The restore skips this id, so the bucket gets another one than its blobs have.
        await CreateBucketAsync("empty");
        await CreateAgainAsync();
        await PutAsync(how == "absorbed" ? "log" : "source", 1);
        if (how != "absorbed")
        {
            await _world.CopyAsync("source", "log");
            await PutAsync("source", 7);
        }

        await _world.AppendAsync("log", [2]);
        if (how == "shared twice")
        {
            await _world.CopyAsync("log", "copy");
        }

        Tick();
        await _world.AppendAsync("log", [3]);
        int blobs = _world.LiveBlobs.Count;

        await RestoreAsync();

        await _store.Trash.RefreshAsync(default);
        await UndoTests.SweepAsync(_world, _store, TimeSpan.FromHours(25));
        _world.LiveBlobs.Count.ShouldBe(blobs - 1, "only the object of the first bucket goes");
        (await _world.ReadAsync("log")).ShouldBe([1, 2, 3]);
    }

    [Fact]
    public async Task The_later_objects_of_a_bucket_that_was_created_again_can_be_restored()
    {
        await EnableUndoAsync();
        await BackUpAsync();
        var first = await BucketAsync();
        await PutAsync("later", 5);
        await _world.DeleteAsync("later");
        await CreateAgainAsync();
        await PutAsync("new", 6);

        await RestoreAsync();

        await UndoTests.RestoreAsync(_world, _store, plan => plan with { Source = new(first, default) });
        (await _world.ReadAsync("later")).ShouldBe([5]);
        (await _world.ReadAsync("new")).ShouldBe([6]);
    }

    [Fact]
    public async Task A_write_that_was_perhaps_refused_is_named_and_the_object_before_it_is_kept()
    {
        await EnableUndoAsync();
        var old = (await VersionsAsync())[0];
        await LeakAsync();
        await BackUpAsync();

        var report = await RestoreAsync();

        (await _store.Trash.WalkAsync(new(await BucketAsync(), default), default).SingleAsync())
            .Version.Blob.Id.ShouldBe(old.Blob.Id);
        report.UncertainAdded.ShouldBe(["bucket/old"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refused_write_does_not_revert_a_later_deletion_or_rename(bool isRenamed)
    {
        await EnableUndoAsync();
        await PutAsync("source", 2);
        await LeakAsync();
        Tick();
        await (isRenamed ? _world.RenameAsync("source", "old") : _world.DeleteAsync("old"));
        await BackUpAsync();

        var report = await RestoreAsync();

        (await _world.ReadAsync("old")).ShouldBe(isRenamed ? [2] : null);
        report.UncertainLeftOut.ShouldBe(["bucket/old"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restored_rows_yield_to_space_only_after_a_day_or_an_erasure(bool isErased)
    {
        var (hour, pressed) = (TimeSpan.FromHours(1), TimeSpan.FromMinutes(1));
        await _store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(7), null, default);
        await _world.DeleteAsync("old");
        await BackUpAsync();
        await RestoreAsync();
        await _store.Trash.RefreshAsync(default);
        await PutAsync("old", 2);
        await _world.DeleteAsync("old");

        (await UndoTests.SweepAsync(_world, _store, hour, pressed, bytesMax: 1)).ShouldBe(0);

        if (isErased)
        {
            var row = await _store.Trash.WalkAsync(new(await BucketAsync(), default), default).LastAsync();
            await _store.Trash.EraseAsync(await BucketAsync(), row, advancesHorizon: true, default);
            await UndoTests.SweepAsync(_world, _store, default, pressed);
        }

        await UndoTests.SweepAsync(_world, _store, isErased ? default : 23 * hour, pressed);
        _world.LiveBlobs.ShouldBeEmpty();
    }

    private async Task EnableUndoAsync() =>
        await _store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);

    private async Task CreateAgainAsync()
    {
        await _world.DeleteAsync("old");
        await _world.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);
        await CreateBucketAsync(ObjectsWorld.Bucket);
    }

    /// <summary>Stores a blob for the first key, and does not commit it.</summary>
    private async Task LeakAsync()
    {
        var old = (await VersionsAsync())[0];
        var read = await _world.Routing.Router.GetPropertiesAsync(old.Blob.Id, default);
        ObjectBlobMetadata.TryDecode(read.UserMetadata, out var root).ShouldBeTrue();
        await _world.Routing.PutAsync([9], new(1, 1, (root! with { ReferenceId = Guid.Empty }).Encode()));
    }

    private async Task<BucketRecord> BucketAsync() => (await _store.FindBucketAsync(ObjectsWorld.Bucket, default))!;

    private async Task<List<ObjectVersion>> VersionsAsync() => await LaterObjects
        .ListVersionsAsync(_store, await BucketAsync(), default, default).Select(item => item.Version!).ToListAsync();

    private async Task CreateBucketAsync(string name) =>
        (await _world.Store.CreateBucketAsync(name, "owner", "here", default)).Error.ShouldBe(ObjectError.None);

    private async Task FillBucketAsync(string name)
    {
        await CreateBucketAsync(name);
        await _world.Store.PutObjectAsync(
            ObjectsWorld.Path("key", name), ObjectsWorld.Request(_world.Content([1])), default);
    }

    private async Task PutAsync(string key, params byte[] content)
    {
        await _world.PutWellAsync(key, content);
        Tick();
    }

    private async Task BackUpAsync()
    {
        Tick();
        _backup = await BackupTesting.BackupAsync(_store);
        Tick();
    }

    private async Task<LaterObjectsReport> RestoreAsync(SimDisk? disk = null)
    {
        await _store.DisposeAsync();
        LaterObjectsReport report = null!;
        await RestoreAsync(disk ??= new SimDisk(), async (store, point) => report = await new LaterObjects(
            _world.Listing, _world.Routing.Router, store, _world.Routing.Time, _ => Task.CompletedTask)
            .RunAsync(point, default));
        await OpenAsync(disk.Crash(1));
        return report;
    }

    private async Task RestoreAsync(SimDisk disk, Func<ShardedMetadataStore, RestorePoint, Task> amend) =>
        await MetadataRestore.ToFolderAsync(
            disk,
            BackupTesting.Folder,
            new MemoryStream(_backup),
            new MetadataRestoreOptions { LogSegmentBytes = 1 << 20, Amend = amend },
            _world.Routing.Time,
            NullLoggerFactory.Instance,
            default);
}
