using Ambry.Metadata;
using Ambry.Objects;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.ObjectsWorld;

namespace Ambry.Tests.Objects;

public sealed class ObjectStoreVersionsTests
{
    [Fact]
    public async Task Versions_are_found_by_their_ids_and_read()
    {
        await using var world = await CreateAsync();
        (await world.PutWellAsync("k", [0])).VersionId.ShouldBeNull();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        var first = await world.PutWellAsync("k", [1]);
        var second = await world.PutWellAsync("k", [2]);

        (await FindWellAsync(world, "k", null)).VersionId.ShouldBe(second.VersionId.ShouldNotBeNull());
        (await world.ReadAsync(await FindWellAsync(world, "k", first.VersionId))).ShouldBe([1]);
        var old = await FindWellAsync(world, "k", "null");
        old.VersionId.ShouldBe("null");
        (await world.ReadAsync(old)).ShouldBe([0]);
    }

    [Theory]
    [InlineData("put")]
    [InlineData("copy")]
    [InlineData("complete")]
    [InlineData("delete")]
    [InlineData("append")]
    public async Task A_change_under_way_when_versioning_is_enabled_keeps_what_was_there(string change)
    {
        await using var world = await CreateAsync();
        await world.PutWellAsync("k", [0]);
        await world.PutWellAsync("other", [1]);
        string upload = await world.BeginUploadAsync("k");
        var part = await world.PutPartAsync("k", upload, 1, [1]);
        world.Metadata.Before = _ =>
        {
            world.Metadata.Before = null;
            return world.SetVersioningAsync(VersioningMode.Enabled);
        };

        var changed = change switch
        {
            "put" => await world.PutAsync("k", [1]),
            "copy" => await world.CopyAsync("other", "k"),
            "complete" => await world.CompleteAsync("k", upload, [part]),
            "append" => await world.AppendAsync("k", [1]),
            _ => await world.Store.DeleteObjectAsync(Path("k"), ObjectsWorld.Deletion, default),
        };

        changed.Error.ShouldBe(ObjectError.None);
        await world.CollectGarbageAsync();
        (await world.ReadAsync(await FindWellAsync(world, "k", "null"))).ShouldBe([0]);
    }

    [Fact]
    public async Task An_id_that_names_no_version_is_told_from_one_that_never_could()
    {
        await using var world = await CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        var other = await world.PutWellAsync("other", [1]);
        await world.PutWellAsync("k", [1]);

        (await FindAsync(world, "k", other.VersionId)).Error.ShouldBe(ObjectError.NoSuchVersion);
        (await FindAsync(world, "k", "null")).Error.ShouldBe(ObjectError.NoSuchVersion);
        (await FindAsync(world, "k", "17")).Error.ShouldBe(ObjectError.InvalidVersionId);
        (await world.Store.FindObjectAsync(Path("k", "none"), "null", default)).Error
            .ShouldBe(ObjectError.NoSuchBucket);
    }

    [Fact]
    public async Task A_delete_marker_is_no_object_and_comes_beside_the_error()
    {
        await using var world = await CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        await world.PutWellAsync("k", [1]);
        (await world.Store.DeleteObjectAsync(Path("k"), ObjectsWorld.Deletion, default)).Error
            .ShouldBe(ObjectError.None);

        var current = await FindAsync(world, "k", null);

        current.Error.ShouldBe(ObjectError.NoSuchKey);
        current.Value.ShouldNotBeNull().Version.IsDeleteMarker.ShouldBeTrue();
        var named = await FindAsync(world, "k", current.Value.VersionId.ShouldNotBeNull());
        named.Error.ShouldBe(ObjectError.DeleteMarker);
        named.Value.ShouldNotBeNull().VersionId.ShouldBe(current.Value.VersionId);
        (await world.PutAsync("k", [2], new WriteCondition(IfNoneMatch: "*"))).Error.ShouldBe(ObjectError.None);
    }

    [Fact]
    public async Task Tags_come_with_a_put_a_copy_and_an_upload()
    {
        await using var world = await CreateAsync();
        KeyValuePair<string, string>[] tags = [new("a", "1"), new("b", "")];
        var put = Request(world.Content([1])) with { Tags = tags };
        (await world.Store.PutObjectAsync(Path("put"), put, default)).Value!.Version.Tags.ShouldBe(tags);

        var copied = await world.Store.CopyObjectAsync(
            Path("put"),
            Path("copy"),
            seen => new CopyObjectRequest("o", [], [], null, default) { Tags = seen.Version.Tags },
            default);
        var upload = await world.Store.CreateUploadAsync(
            Path("big"), new CreateUploadRequest("o", [], [], null, false) { Tags = tags }, default);
        var part = await world.PutPartAsync("big", UploadIds.Format(upload.Value!.Id), 1, [1]);
        var completed = await world.CompleteAsync("big", UploadIds.Format(upload.Value.Id), [part]);

        copied.Value!.Version.Tags.ShouldBe(tags);
        completed.Value!.Version.Tags.ShouldBe(tags);
        (await FindWellAsync(world, "big", null)).Version.Tags.ShouldBe(tags);
    }

    [Fact]
    public async Task Tags_of_one_version_are_replaced_and_no_other_ones()
    {
        await using var world = await CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        var first = await world.PutWellAsync("k", [1]);
        var second = await world.PutWellAsync("k", [2]);

        var tagged = await world.Store.SetTagsAsync(Path("k"), first.VersionId, [new("of", "first")], default);
        (await world.Store.SetTagsAsync(Path("k"), null, [new("of", "second")], default)).Value!.VersionId
            .ShouldBe(second.VersionId);

        tagged.Value!.VersionId.ShouldBe(first.VersionId);
        (await FindWellAsync(world, "k", first.VersionId)).Version.Tags.ShouldBe([new("of", "first")]);
        (await FindWellAsync(world, "k", second.VersionId)).Version.Tags.ShouldBe([new("of", "second")]);
    }

    [Fact]
    public async Task Tags_need_a_version_that_can_have_them()
    {
        await using var world = await CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        await world.PutWellAsync("k", [1]);
        await world.Store.DeleteObjectAsync(Path("k"), ObjectsWorld.Deletion, default);
        string marker = (await FindAsync(world, "k", null)).Value!.VersionId!;

        (await SetTagsAsync("k", null)).ShouldBe(ObjectError.NoSuchKey);
        (await SetTagsAsync("k", marker)).ShouldBe(ObjectError.DeleteMarker);
        (await SetTagsAsync("k", "null")).ShouldBe(ObjectError.NoSuchVersion);
        (await SetTagsAsync("k", "x")).ShouldBe(ObjectError.InvalidVersionId);
        (await SetTagsAsync("none", null)).ShouldBe(ObjectError.NoSuchKey);
        await world.PutWellAsync("k", [1]);
        (await SetTagsAsync("k", null, count: 11)).ShouldBe(ObjectError.TooLarge);

        async Task<ObjectError> SetTagsAsync(string key, string? version, int count = 1)
        {
            var tags = Enumerable.Range(0, count).Select(i => new KeyValuePair<string, string>($"t{i}", "")).ToList();
            return (await world.Store.SetTagsAsync(Path(key), version, tags, default)).Error;
        }
    }

    [Fact]
    public async Task A_deletion_hides_an_object_and_deleting_the_marker_shows_it_again()
    {
        await using var world = await CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        var put = await world.PutWellAsync("k", [1]);

        var marker = await DeleteAsync(world, "k", null);

        marker.Value!.Version.IsDeleteMarker.ShouldBeTrue();
        marker.Value.Version.Owner.ShouldBe("owner");
        (await world.ReadAsync("k")).ShouldBeNull();
        var removed = await DeleteAsync(world, "k", marker.Value.VersionId);
        removed.Value!.VersionId.ShouldBe(marker.Value.VersionId);
        removed.Value.Version.IsDeleteMarker.ShouldBeTrue();
        (await FindWellAsync(world, "k", null)).VersionId.ShouldBe(put.VersionId);
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_version_that_is_deleted_gives_its_bytes_back_and_is_gone()
    {
        await using var world = await CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        var first = await world.PutWellAsync("k", [1]);
        await world.PutWellAsync("k", [2]);

        (await DeleteAsync(world, "k", first.VersionId)).Value!.VersionId.ShouldBe(first.VersionId);

        (await DeleteAsync(world, "k", first.VersionId)).Error.ShouldBe(ObjectError.NoSuchVersion);
        (await FindAsync(world, "k", first.VersionId)).Error.ShouldBe(ObjectError.NoSuchVersion);
        (await DeleteAsync(world, "k", "x")).Error.ShouldBe(ObjectError.InvalidVersionId);
        (await world.ReadAsync("k")).ShouldBe([2]);
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task An_id_of_a_mapping_that_is_lost_names_no_version_of_the_new_one()
    {
        await using var world = await CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        string kept = (await world.PutWellAsync("k", [1])).VersionId!;
        world.LoseMetadata();
        await world.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default);
        await world.SetVersioningAsync(VersioningMode.Enabled);
        var put = await world.PutWellAsync("k", [2]);
        put.VersionId![..10].ShouldBe(kept[..10], "the number is the same one");

        (await DeleteAsync(world, "k", kept)).Error.ShouldBe(ObjectError.NoSuchVersion);

        (await FindAsync(world, "k", kept)).Error.ShouldBe(ObjectError.NoSuchVersion);
        (await world.Store.SetTagsAsync(Path("k"), kept, [], default)).Error.ShouldBe(ObjectError.NoSuchVersion);
        (await world.ReadAsync("k")).ShouldBe([2]);
    }

    [Fact]
    public async Task An_older_version_is_copied_over_the_current_one()
    {
        await using var world = await CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        var first = await world.PutWellAsync("k", [1]);
        await world.PutWellAsync("k", [2]);

        var copied = await world.Store.CopyObjectAsync(
            Path("k"), first.VersionId, Path("k"), _ => new CopyObjectRequest("o", [], [], null, default), default);

        copied.Error.ShouldBe(ObjectError.None);
        (await world.ReadAsync("k")).ShouldBe([1]);
        await DeleteAsync(world, "k", first.VersionId);
        await world.CollectGarbageAsync();
        (await world.ReadAsync("k")).ShouldBe([1]);
        world.LiveBlobs.Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_deletion_may_depend_on_tag_time_and_size()
    {
        await using var world = await CreateAsync();
        var put = await world.PutWellAsync("k", [1, 2]);
        var holds = new WriteCondition(put.Version.ETag, null, put.Version.LastModified, 2);

        (await DeleteIfAsync(holds with { IfMatch = "other" })).ShouldBe(ObjectError.PreconditionFailed);
        (await DeleteIfAsync(holds with { IfSizeBytes = 1 })).ShouldBe(ObjectError.PreconditionFailed);
        (await DeleteIfAsync(holds with { IfLastModified = put.Version.LastModified.AddSeconds(1) }))
            .ShouldBe(ObjectError.PreconditionFailed);
        (await DeleteIfAsync(holds)).ShouldBe(ObjectError.None);
        (await DeleteIfAsync(holds)).ShouldBe(ObjectError.NoSuchKey);

        async Task<ObjectError> DeleteIfAsync(WriteCondition condition) =>
            (await world.Store.DeleteObjectAsync(Path("k"), Deletion with { Condition = condition }, default)).Error;
    }

    private static async Task<Outcome<StoredObject>> DeleteAsync(ObjectsWorld world, string key, string? versionId) =>
        await world.Store.DeleteObjectAsync(Path(key), Deletion with { VersionId = versionId }, default);

    private static async Task<Outcome<StoredObject>> FindAsync(ObjectsWorld world, string key, string? versionId) =>
        await world.Store.FindObjectAsync(Path(key), versionId, default);

    private static async Task<StoredObject> FindWellAsync(ObjectsWorld world, string key, string? versionId)
    {
        var found = await FindAsync(world, key, versionId);
        found.Error.ShouldBe(ObjectError.None);
        return found.Value!;
    }
}
