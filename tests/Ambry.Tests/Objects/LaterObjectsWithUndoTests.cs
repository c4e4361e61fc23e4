using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class LaterObjectsWithUndoTests : RestoreTestBase
{
    [Fact]
    public async Task A_later_object_keeps_the_content_that_it_shares_with_a_row_of_undo()
    {
        await Store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        await World.DeleteAsync("old");
        await BackUpAsync();
        await UndoTests.RestoreAsync(World, Store);
        await World.AppendAsync("old", [2]);
        World.Routing.Time.AdjustTime(World.Routing.Time.GetUtcNow().AddDays(2));

        await RestoreAsync();
        await Store.Trash.RefreshAsync(default);
        (await UndoTests.SweepAsync(World, Store, TimeSpan.FromHours(1))).ShouldBe(0, "the retention begins anew");
        (await UndoTests.SweepAsync(World, Store, TimeSpan.FromDays(2))).ShouldBe(1);

        (await World.ReadAsync("old")).ShouldBe([1, 2]);
    }

    [Fact]
    public async Task With_undo_a_bucket_that_was_created_again_replaces_the_earlier_one_which_is_kept()
    {
        await Store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);
        await BackUpAsync();
        await World.DeleteAsync("old");
        await World.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);
        await FillBucketAsync(ObjectsWorld.Bucket);

        (await RestoreAsync()).RefusedBuckets.ShouldBeEmpty();

        (await World.ReadAsync("key")).ShouldBe([1]);
        var earlier = (await Store.Trash.ListBucketsAsync(default)).Single().Record;
        $"{(await Store.Trash.WalkAsync(new(earlier, default), default).SingleAsync()).Key}".ShouldBe("old");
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
            moments.Add(World.Routing.Time.GetUtcNow().AddMilliseconds(-1));
            await PutAsync("old", content);
        }

        (await RestoreAsync()).Added.ShouldBe(1);

        (await World.ReadAsync("old")).ShouldBe([3]);
        await Store.Trash.RefreshAsync(default);
        await UndoTests.RestoreAsync(World, Store, plan => plan with { At = moments[wanted - 1] });
        await UndoTests.SweepAsync(World, Store, TimeSpan.FromHours(25));
        (await World.ReadAsync("old")).ShouldBe([wanted]);
        World.LiveBlobs.Count.ShouldBe(1);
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
            await World.CopyAsync("source", "log");
            await PutAsync("source", 7);
        }

        await World.AppendAsync("log", [2]);
        if (how == "shared twice")
        {
            await World.CopyAsync("log", "copy");
        }

        Tick();
        await World.AppendAsync("log", [3]);
        int blobs = World.LiveBlobs.Count;

        await RestoreAsync();

        await Store.Trash.RefreshAsync(default);
        await UndoTests.SweepAsync(World, Store, TimeSpan.FromHours(25));
        World.LiveBlobs.Count.ShouldBe(blobs - 1, "only the object of the first bucket goes");
        (await World.ReadAsync("log")).ShouldBe([1, 2, 3]);
    }

    [Fact]
    public async Task The_later_objects_of_a_bucket_that_was_created_again_can_be_restored()
    {
        await EnableUndoAsync();
        await BackUpAsync();
        var first = await BucketAsync();
        await PutAsync("later", 5);
        await World.DeleteAsync("later");
        await CreateAgainAsync();
        await PutAsync("new", 6);

        await RestoreAsync();

        await UndoTests.RestoreAsync(World, Store, plan => plan with { Source = new(first, default) });
        (await World.ReadAsync("later")).ShouldBe([5]);
        (await World.ReadAsync("new")).ShouldBe([6]);
    }

    [Fact]
    public async Task A_write_that_was_perhaps_refused_is_named_and_the_object_before_it_is_kept()
    {
        await EnableUndoAsync();
        var old = (await VersionsAsync())[0];
        await LeakAsync();
        await BackUpAsync();

        var report = await RestoreAsync();

        (await Store.Trash.WalkAsync(new(await BucketAsync(), default), default).SingleAsync())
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
        await (isRenamed ? World.RenameAsync("source", "old") : World.DeleteAsync("old"));
        await BackUpAsync();

        var report = await RestoreAsync();

        (await World.ReadAsync("old")).ShouldBe(isRenamed ? [2] : null);
        report.UncertainLeftOut.ShouldBe(["bucket/old"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Restored_rows_yield_to_space_only_after_a_day_or_an_erasure(bool isErased)
    {
        var (hour, pressed) = (TimeSpan.FromHours(1), TimeSpan.FromMinutes(1));
        await Store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(7), null, default);
        await World.DeleteAsync("old");
        await BackUpAsync();
        await RestoreAsync();
        await Store.Trash.RefreshAsync(default);
        await PutAsync("old", 2);
        await World.DeleteAsync("old");

        (await UndoTests.SweepAsync(World, Store, hour, pressed, bytesMax: 1)).ShouldBe(0);

        if (isErased)
        {
            var row = await Store.Trash.WalkAsync(new(await BucketAsync(), default), default).LastAsync();
            await Store.Trash.EraseAsync(await BucketAsync(), row, advancesHorizon: true, default);
            await UndoTests.SweepAsync(World, Store, default, pressed);
        }

        await UndoTests.SweepAsync(World, Store, isErased ? default : 23 * hour, pressed);
        World.LiveBlobs.ShouldBeEmpty();
    }

    private async Task EnableUndoAsync() =>
        await Store.Trash.ConfigureAsync(isOn: true, TimeSpan.FromDays(1), null, default);

    private async Task CreateAgainAsync()
    {
        await World.DeleteAsync("old");
        await World.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default);
        await CreateBucketAsync(ObjectsWorld.Bucket);
    }
}
