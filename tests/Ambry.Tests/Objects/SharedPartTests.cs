using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Protocol;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class SharedPartTests
{
    private const int Chunk = RouterWorld.ChunkBytes;

    private static readonly byte[] Small = RouterWorld.Bytes(100, seed: 1);
    private static readonly byte[] Large = RouterWorld.Bytes((2 * Chunk) + 7, seed: 2);

    [Fact]
    public async Task Lent_parts_outlive_their_source_and_go_with_their_object()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("small", Small);
        await world.PutWellAsync("large", Large);
        int blobs = world.LiveBlobs.Count;

        await AssembleAsync(world, "whole", "large", "small", "large");

        // Three loans and the list over them; no byte of content.
        world.LiveBlobs.Count.ShouldBe(blobs + 4);
        await world.DeleteAsync("small");
        await world.PutWellAsync("large", [1]);
        await world.RepairAsync();
        (await world.ReadAsync("whole")).ShouldBe([.. Large, .. Small, .. Large]);
        await world.DeleteAsync("whole");
        await world.DeleteAsync("large");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task What_is_made_of_loans_can_be_lent_itself()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("0", Large);
        await world.PutWellAsync("small", Small);
        byte[] expected = Large;
        for (int i = 0; i < 4; i++)
        {
            await AssembleAsync(world, $"{i + 1}", $"{i}", "small");
            await world.DeleteAsync($"{i}");
            await world.RepairAsync();
            expected = [.. expected, .. Small];
            (await world.ReadAsync($"{i + 1}")).ShouldBe(expected);
        }

        await world.DeleteAsync("4");
        await world.DeleteAsync("small");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task Loans_of_an_upload_that_ends_otherwise_are_given_back()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("source", Large);
        string upload = await world.BeginUploadAsync("k");
        for (int i = 0; i < 2; i++)
        {
            (await world.SharePartAsync("source", "k", upload, 1)).Error.ShouldBe(ObjectError.None);
        }

        (await world.Store.AbortUploadAsync(ObjectsWorld.Path("k"), upload, default)).ShouldBe(ObjectError.None);
        await world.CollectGarbageAsync();
        (await world.ReadAsync("source")).ShouldBe(Large);
        await world.DeleteAsync("source");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_source_that_was_replaced_is_not_lent()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var seen = await world.PutWellAsync("source", Small);
        await world.PutWellAsync("source", Large);
        string upload = await world.BeginUploadAsync("k");

        var share = await world.Store.SharePartAsync(
            seen, ObjectsWorld.Path("k"), upload, 1, new ContentDigest("e", []), default);

        share.Error.ShouldBe(ObjectError.Conflict);
    }

    [Fact]
    public async Task A_source_of_too_many_pieces_is_not_lent_and_not_held()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("small", [1]);
        string many = await world.BeginUploadAsync("many");
        var parts = new List<PartRecord>();
        for (int i = 0; i < 100; i++)
        {
            parts.Add((await world.SharePartAsync("small", "many", many, i + 1)).Value!);
        }

        (await world.CompleteAsync("many", many, parts)).Error.ShouldBe(ObjectError.None);
        await AssembleAsync(world, "twice", "many", "small");
        string upload = await world.BeginUploadAsync("k");
        parts =
        [
            (await world.SharePartAsync("twice", "k", upload, 1)).Value!,
            (await world.SharePartAsync("many", "k", upload, 2)).Value!,
        ];
        (await world.CompleteAsync("k", upload, parts)).Error.ShouldBe(ObjectError.None);
        string last = await world.BeginUploadAsync("last");

        (await world.SharePartAsync("k", "last", last, 1)).Error.ShouldBe(ObjectError.Conflict);

        foreach (string key in new[] { "small", "many", "twice", "k" })
        {
            await world.DeleteAsync(key);
        }

        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_loan_whose_writer_died_is_given_back()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("source", Large);
        string upload = await world.BeginUploadAsync("k");
        world.Metadata.Before = name => name == nameof(IMetadataStore.PutPartAsync)
            ? throw new IOException("The process is gone.")
            : Task.CompletedTask;
        await Should.ThrowAsync<IOException>(() => world.SharePartAsync("source", "k", upload, 1));
        world.Metadata.Before = null;
        await world.DeleteAsync("source");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldNotBeEmpty();

        await world.RepairAsync();

        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public async Task A_holder_that_cannot_be_given_back_keeps_the_loan()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("source", Large);
        await AssembleAsync(world, "whole", "source", "source");
        await world.DeleteAsync("source");
        await world.DeleteAsync("whole");
        world.Metadata.After = name => name == nameof(IMetadataStore.ReleaseReferenceAsync)
            ? MetadataError.NoLeader
            : MetadataError.None;
        await world.CollectGarbageAsync();
        world.LiveBlobs.Count(blob => blob.Kind == BlobKind.Loan).ShouldBe(2);
        world.Metadata.After = null;

        await world.CollectGarbageAsync();

        world.LiveBlobs.ShouldBeEmpty();
    }

    private static async Task AssembleAsync(ObjectsWorld world, string key, params string[] sources)
    {
        string upload = await world.BeginUploadAsync(key);
        var parts = new List<PartRecord>();
        foreach (string source in sources)
        {
            var share = await world.SharePartAsync(source, key, upload, parts.Count + 1);
            share.Error.ShouldBe(ObjectError.None);
            parts.Add(share.Value!);
        }

        (await world.CompleteAsync(key, upload, parts)).Error.ShouldBe(ObjectError.None);
    }
}
