using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class ObjectStoreRenamingTests
{
    private static readonly byte[] Bytes = RouterWorld.Bytes((2 * RouterWorld.ChunkBytes) + 7, seed: 1);

    [Fact]
    public async Task A_renamed_object_has_all_but_its_old_name()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var old = await world.PutWellAsync("old", Bytes);
        await world.PutWellAsync("new", [1]);
        world.Routing.Time.Advance(TimeSpan.FromMinutes(1));
        int blobs = world.LiveBlobs.Count;

        var renamed = await world.RenameAsync("old", "new");

        renamed.Error.ShouldBe(ObjectError.None);
        world.LiveBlobs.Count.ShouldBe(blobs);
        (renamed.Value!.Version.ETag, renamed.Value.Version.LastModified)
            .ShouldBe((old.Version.ETag, old.Version.LastModified));
        renamed.Value.Version.UserMetadata.ShouldBe(old.Version.UserMetadata);
        await world.RepairAsync();
        (await world.ReadAsync("old")).ShouldBeNull();
        (await world.ReadAsync("new")).ShouldBe(Bytes);
        (await world.RenameAsync("new", "old")).Error.ShouldBe(ObjectError.None);
        (await world.AppendAsync("old", [9])).Error.ShouldBe(ObjectError.None);
        await world.RepairAsync();
        (await world.ReadAsync("old")).ShouldBe([.. Bytes, 9]);
        await world.DeleteAsync("old");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(nameof(IMetadataStore.AddReferenceAsync), true, false)]
    [InlineData(nameof(IMetadataStore.CommitObjectAsync), true, false)]
    [InlineData(nameof(IMetadataStore.ExchangeObjectAsync), true, true)]
    public async Task There_is_a_name_wherever_it_stops_and_the_same_request_finishes_it(
        string step, bool hasOld, bool hasNew)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        world.Metadata.Before = name => name == step
            ? throw new IOException("The process is gone.")
            : Task.CompletedTask;
        await Should.ThrowAsync<IOException>(() => world.RenameAsync("old", "new", "token"));
        world.Metadata.Before = null;
        await world.RepairAsync();
        (await world.ReadAsync("old") is not null).ShouldBe(hasOld);
        (await world.ReadAsync("new") is not null).ShouldBe(hasNew);

        (await world.RenameAsync("old", "new", "token")).Error.ShouldBe(ObjectError.None);

        await world.RepairAsync();
        (await world.ReadAsync("old")).ShouldBeNull();
        (await world.ReadAsync("new")).ShouldBe(Bytes);
    }

    [Fact]
    public async Task The_same_request_twice_is_one_rename()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        (await world.RenameAsync("old", "new", "token")).Error.ShouldBe(ObjectError.None);
        await world.PutWellAsync("old", [1]);

        (await world.RenameAsync("old", "new", "token")).Error.ShouldBe(ObjectError.None);

        (await world.ReadAsync("old")).ShouldBe([1]);
        (await world.ReadAsync("new")).ShouldBe(Bytes);
        (await world.RenameAsync("old", "new", "token", "if-match:x")).Error.ShouldBe(ObjectError.ParametersDiffer);
        (await world.RenameAsync("old", "new", "another")).Error.ShouldBe(ObjectError.None);
        (await world.ReadAsync("new")).ShouldBe([1]);
        (await world.RenameAsync("old", "new", "a third")).Error.ShouldBe(ObjectError.NoSuchKey);
    }

    [Fact]
    public async Task What_is_written_under_the_old_name_meanwhile_stays()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        world.Metadata.Before = async name =>
        {
            if (name == nameof(IMetadataStore.ExchangeObjectAsync))
            {
                world.Metadata.Before = null;
                await world.PutWellAsync("old", [1]);
            }
        };

        (await world.RenameAsync("old", "new")).Error.ShouldBe(ObjectError.None);

        await world.RepairAsync();
        (await world.ReadAsync("old")).ShouldBe([1]);
        (await world.ReadAsync("new")).ShouldBe(Bytes);
    }

    [Fact]
    public async Task Tags_that_the_old_name_gets_meanwhile_are_kept()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        await TagAsync(world, "old", "early");
        world.Metadata.Before = async name =>
        {
            if (name == nameof(IMetadataStore.ExchangeObjectAsync))
            {
                world.Metadata.Before = null;
                await TagAsync(world, "old", "late");
            }
        };

        var renamed = await world.RenameAsync("old", "new");

        renamed.Value!.Version.Tags.Select(tag => tag.Value).ShouldBe(["late"]);
        var found = await world.Store.FindObjectAsync(ObjectsWorld.Path("new"), default);
        found.Value!.Version.Tags.Select(tag => tag.Value).ShouldBe(["late"]);
    }

    [Fact]
    public async Task A_name_that_changes_meanwhile_is_looked_at_again()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        world.Metadata.Before = async name =>
        {
            if (name == nameof(IMetadataStore.CommitObjectAsync))
            {
                world.Metadata.Before = null;
                await world.PutWellAsync("new", [1]);
            }
        };
        var seen = new List<long?>();

        var renamed = await world.Store.RenameObjectAsync(
            ObjectsWorld.Path("old"),
            ObjectsWorld.Path("new"),
            new RenameObjectRequest(null, "", (_, displaced) => seen.Add(displaced?.Version.SizeBytes)),
            default);

        renamed.Error.ShouldBe(ObjectError.None);
        seen.ShouldBe([null, 1]);
        (await world.ReadAsync("new")).ShouldBe(Bytes);
    }

    private static async Task TagAsync(ObjectsWorld world, string key, string value)
    {
        var set = await world.Store.SetTagsAsync(
            ObjectsWorld.Path(key), null, [new KeyValuePair<string, string>("state", value)], default);
        set.Error.ShouldBe(ObjectError.None);
    }
}
