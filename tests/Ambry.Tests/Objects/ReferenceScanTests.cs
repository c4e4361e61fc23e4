using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

/// <summary>Holders of copies and loans that a stop kept from their names.</summary>
public sealed class ReferenceScanTests
{
    private static readonly byte[] Bytes = RouterWorld.Bytes((2 * RouterWorld.ChunkBytes) + 7, seed: 3);

    [Theory]
    [InlineData("copy")]
    [InlineData("rename")]
    [InlineData("lend")]
    public async Task A_stop_between_holder_and_name_leaks_nothing_for_good(string what)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        await world.PutWellAsync("other", [1]);
        (await world.CopyAsync("other", "another")).Error.ShouldBe(ObjectError.None);
        string upload = await world.BeginUploadAsync("parts");
        StopBefore(
            world, what == "lend" ? nameof(IMetadataStore.PutPartAsync) : nameof(IMetadataStore.CommitObjectAsync));
        await Should.ThrowAsync<IOException>(() => what switch
        {
            "copy" => world.CopyAsync("old", "new"),
            "rename" => world.RenameAsync("old", "new"),
            _ => world.SharePartAsync("old", "parts", upload, 1),
        });
        world.Metadata.Before = null;
        (await world.Store.AbortUploadAsync(ObjectsWorld.Path("parts"), upload, default)).ShouldBe(ObjectError.None);
        await world.DeleteAsync("old");
        await world.CollectGarbageAsync();
        world.LiveBlobs.Count.ShouldBeGreaterThan(1, "something still holds what was deleted");

        await world.RepairAsync();

        world.LiveBlobs.Count.ShouldBe(1);
        (await world.ReadAsync("other")).ShouldBe([1]);
        (await world.ReadAsync("another")).ShouldBe([1]);
    }

    [Fact]
    public async Task A_young_holder_is_left_alone_and_a_rehearsal_releases_none()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        StopBefore(world, nameof(IMetadataStore.CommitObjectAsync));
        await Should.ThrowAsync<IOException>(() => world.CopyAsync("old", "new"));
        world.Metadata.Before = null;

        (await world.ScanAsync()).References.ShouldBe(new ReferenceTally(0, 0));
        world.Age();
        (await world.ScanAsync(isDryRun: true)).References.ShouldBe(new ReferenceTally(1, 0));
        (await world.ScanAsync()).References.ShouldBe(new ReferenceTally(1, 1));
        (await world.ScanAsync()).References.ShouldBe(new ReferenceTally(0, 0));
        (await world.ReadAsync("old")).ShouldBe(Bytes);
    }

    [Fact]
    public async Task Without_an_answer_of_every_shard_nothing_is_released()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        (await world.CopyAsync("old", "new")).Error.ShouldBe(ObjectError.None);
        world.Age();
        world.Metadata.UseFault = () => MetadataError.Unavailable;

        (await world.ScanAsync()).References.ShouldBeNull();

        world.Metadata.UseFault = null;
        await world.DeleteAsync("old");
        await world.CollectGarbageAsync();
        (await world.ReadAsync("new")).ShouldBe(Bytes);
    }

    [Fact]
    public async Task Names_of_many_versions_and_copies_keep_what_they_hold()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.SetVersioningAsync(VersioningMode.Enabled);
        await world.PutWellAsync("source", Bytes);
        for (int i = 0; i < 1200; i++)
        {
            (await world.CopyAsync("source", $"copy-{i % 3}")).Error.ShouldBe(ObjectError.None);
        }

        world.Age();

        (await world.ScanAsync()).References.ShouldBe(new ReferenceTally(0, 0));
    }

    [Fact]
    public async Task References_of_many_batches_take_three_walks_and_only_leaks_are_released()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        for (int i = 0; i < 200; i++)
        {
            await world.PutWellAsync($"source-{i}", [1]);
            (await world.CopyAsync($"source-{i}", $"copy-{i}")).Error.ShouldBe(ObjectError.None);
        }

        StopBefore(world, nameof(IMetadataStore.CommitObjectAsync));
        for (int i = 0; i < 8; i++)
        {
            await Should.ThrowAsync<IOException>(() => world.CopyAsync($"source-{i}", "leak"));
        }

        var scan = new ReferenceScan(world.Metadata, world.Routing.Time, NullLogger.Instance) { BatchMax = 20 };
        long released = 0;
        for (int run = 1; run <= 4; run++)
        {
            world.Age();
            released += (await scan.RunAsync(new() { IsDryRun = false }, default))!.Value.Released;
            world.Metadata.KeyWalks.ShouldBeLessThanOrEqualTo(3 * run);
        }

        released.ShouldBe(8);
    }

    [Fact]
    public async Task A_copy_that_stood_still_for_too_long_gets_no_name()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Bytes);
        var time = world.Routing.Time;
        world.Metadata.After = name =>
        {
            if (name == nameof(IMetadataStore.AddReferenceAsync))
            {
                world.Metadata.After = null;
                time.Advance(TimeSpan.FromHours(30));
            }

            return MetadataError.None;
        };

        (await world.CopyAsync("old", "new")).Error.ShouldBe(ObjectError.Unavailable);

        (await world.ReadAsync("new")).ShouldBeNull();
        await world.DeleteAsync("old");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Fact]
    public void An_id_says_when_it_was_made_and_a_random_one_does_not()
    {
        var ids = new RandomIdSource();
        var now = new DateTimeOffset(2026, 5, 4, 3, 2, 1, 987, TimeSpan.Zero);

        SharingId.MadeAt(SharingId.Create(ids, now)).ShouldBe(now);
        SharingId.Create(ids, now).ShouldNotBe(SharingId.Create(ids, now));
        Enumerable.Range(0, 10_000).Count(_ => SharingId.MadeAt(ids.NextId()) is not null).ShouldBeLessThan(3);
        SharingId.MadeAt(Guid.Empty).ShouldBeNull();
    }

    private static void StopBefore(ObjectsWorld world, string step) => world.Metadata.Before = name =>
        name == step ? throw new IOException("The process is gone.") : Task.CompletedTask;
}
