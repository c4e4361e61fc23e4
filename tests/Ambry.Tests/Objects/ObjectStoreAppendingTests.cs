using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class ObjectStoreAppendingTests
{
    private const int Chunk = RouterWorld.ChunkBytes;

    private static readonly byte[] Small = RouterWorld.Bytes(100, seed: 1);
    private static readonly byte[] Large = RouterWorld.Bytes((2 * Chunk) + 7, seed: 2);

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData((2 * Chunk) + 1)]
    public async Task An_object_grows_and_leaves_nothing_behind(int size)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        byte[] expected = RouterWorld.Bytes(size, seed: 3);
        await world.PutWellAsync("k", expected);
        foreach (byte[] more in new[] { Small, Large, Small, [] })
        {
            var appended = await world.AppendAsync("k", more);
            appended.Error.ShouldBe(ObjectError.None);
            expected = [.. expected, .. more];
            appended.Value!.Version.SizeBytes.ShouldBe(expected.Length);
            await world.RepairAsync();
            (await world.ReadAsync("k")).ShouldBe(expected);
        }

        var stored = (await world.Store.FindObjectAsync(ObjectsWorld.Path("k"), default)).Value!;
        stored.Version.Parts.Select(part => part.Number).ShouldBe([1, 2, 3, 4, 5]);
        stored.Version.ETag.ShouldBe("appended-5");
        stored.Version.UserMetadata.ShouldBe([new("colour", "blue")]);
        await world.DeleteAsync("k");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true, ObjectError.NoSuchKey)]
    [InlineData(false, ObjectError.Conflict)]
    public async Task An_append_to_a_key_with_a_delete_marker_changes_nothing(bool hasSeenMarker, ObjectError refusal)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        var put = await world.PutWellAsync("k", Small);
        await world.DeleteAsync("k");
        var marker = (await world.Store.FindObjectAsync(ObjectsWorld.Path("k"), default)).Value!;
        var blobs = world.LiveBlobs;

        (await world.AppendAsync(hasSeenMarker ? marker : put, Small)).Error.ShouldBe(refusal);

        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBe(blobs, ignoreOrder: true);
        await world.PutWellAsync("k", Small);
    }

    [Fact]
    public async Task A_copy_and_its_source_grow_apart()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("source", Large);
        await world.AppendAsync("source", Small);
        await world.CopyAsync("source", "copy");
        for (byte i = 0; i < 3; i++)
        {
            (await world.AppendAsync("source", [i])).Error.ShouldBe(ObjectError.None);
            (await world.AppendAsync("copy", [i, i])).Error.ShouldBe(ObjectError.None);
            await world.RepairAsync();
        }

        (await world.ReadAsync("source")).ShouldBe([.. Large, .. Small, 0, 1, 2]);
        (await world.ReadAsync("copy")).ShouldBe([.. Large, .. Small, 0, 0, 1, 1, 2, 2]);
        await world.DeleteAsync("source");
        await world.RepairAsync();
        (await world.ReadAsync("copy")).ShouldBe([.. Large, .. Small, 0, 0, 1, 1, 2, 2]);
        await world.DeleteAsync("copy");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task Of_two_that_saw_the_same_object_one_appends()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var seen = await world.PutWellAsync("k", Large);
        (await world.AppendAsync(seen, [1])).Error.ShouldBe(ObjectError.None);
        int blobs = world.LiveBlobs.Count;

        (await world.AppendAsync(seen, [2])).Error.ShouldBe(ObjectError.Conflict);

        world.LiveBlobs.Count.ShouldBe(blobs);
        (await world.ReadAsync("k")).ShouldBe([.. Large, 1]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Tags_set_during_an_append_stay(bool isCopied)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("k", Large);
        if (isCopied)
        {
            await world.CopyAsync("k", "copy");
        }

        world.Metadata.Before = async name =>
        {
            if (name == nameof(IMetadataStore.ExchangeObjectAsync))
            {
                world.Metadata.Before = null;
                await world.Store.SetTagsAsync(ObjectsWorld.Path("k"), null, [new("a", "b")], default);
            }
        };

        var appended = await world.AppendAsync("k", Small);

        appended.Value.ShouldNotBeNull().Version.Tags.ShouldBe([new("a", "b")]);
        (await world.Store.FindObjectAsync(ObjectsWorld.Path("k"), default)).Value!.Version.Tags
            .ShouldBe([new("a", "b")]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_writer_that_dies_leaves_the_old_object_or_the_new_one(bool isCopied)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("k", Large);
        await world.AppendAsync("k", Small);
        if (isCopied)
        {
            await world.CopyAsync("k", "copy");
        }

        world.Metadata.Before = name => name == nameof(IMetadataStore.ExchangeObjectAsync)
            ? throw new IOException("The process is gone.")
            : Task.CompletedTask;
        await Should.ThrowAsync<IOException>(() => world.AppendAsync("k", [1]));
        world.Metadata.Before = null;
        await world.RepairAsync();
        (await world.ReadAsync("k")).ShouldBe([.. Large, .. Small]);

        // It had its effect, and nobody was told: the old list, and what was shared, stay until the scan. Where a copy
        // shares the content, the first exchange is refused.
        int exchanges = isCopied ? -1 : 0;
        world.Metadata.After = name => name == nameof(IMetadataStore.ExchangeObjectAsync) && ++exchanges > 0
            ? MetadataError.Unavailable
            : MetadataError.None;
        (await world.AppendAsync("k", [2])).Error.ShouldBe(ObjectError.Unavailable);
        world.Metadata.After = null;
        await world.RepairAsync();
        (await world.ReadAsync("k")).ShouldBe([.. Large, .. Small, 2]);
        foreach (string key in isCopied ? new[] { "k", "copy" } : ["k"])
        {
            await world.DeleteAsync(key);
        }

        await world.RepairAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }
}
