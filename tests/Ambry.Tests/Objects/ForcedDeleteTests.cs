using Ambry.Metadata;
using Ambry.Objects.Consistency;
using Ambry.Tests.Router;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.ObjectsWorld;

namespace Ambry.Tests.Objects;

/// <summary>What was written before a mapping was restored, and has no name in it.</summary>
public sealed class ForcedDeleteTests
{
    private static readonly byte[] Small = RouterWorld.Bytes(100, seed: 1);
    private static readonly byte[] Large = RouterWorld.Bytes((3 * RouterWorld.ChunkBytes) + 10, seed: 2);

    [Fact]
    public async Task A_former_generation_is_given_up_by_name_and_only_when_nobody_can_need_it()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("named", Large);
        await LeakAsync(world, "newer than the backup", Small);
        world.Routing.Time.Advance(TimeSpan.FromHours(2));
        world.ForgetIdentity();
        var own = (await world.Metadata.GetIdentityAsync(default)).Id;
        world.Routing.Time.Advance(TimeSpan.FromHours(23));
        var former = (await world.ScanAsync(isDryRun: true)).Former.ShouldHaveSingleItem();
        former.Written.Blobs.ShouldBe(6);

        (await RefusalAsync(world, former.Id)).ShouldContain("can be given up from");
        world.Routing.Time.Advance(TimeSpan.FromHours(2));
        (await RefusalAsync(world, own)).ShouldContain("no old blob is of a former generation");
        (await RefusalAsync(world, Guid.Empty)).ShouldContain("no old blob is of a former generation");
        world.LiveBlobs.Count.ShouldBe(6);

        var report = await world.NewScan().RunAsync(GiveUp(former.Id), new GarbageScanProgress(), default);

        report.Deleted.ShouldBe(new BlobTally(1, Small.Length));
        (await world.ReadAsync("named")).ShouldBe(Large);
    }

    [Fact]
    public async Task A_generation_that_writes_on_is_not_given_up()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LeakAsync(world, "leaked", Small);
        var former = (await world.Metadata.GetIdentityAsync(default)).Id;
        world.ForgetIdentity();
        (await world.Metadata.GetIdentityAsync(default)).Id.ShouldNotBe(former);
        world.Routing.Time.Advance(TimeSpan.FromHours(5));

        // The gateway was not stopped for the restore.
        await world.PutWellAsync("late", Small);
        world.Age();

        (await RefusalAsync(world, former)).ShouldContain("after this metadata store was restored");
        world.LiveBlobs.Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_mapping_made_of_blobs_gives_none_up()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("k", Small);
        var former = (await world.Metadata.GetIdentityAsync(default)).Id;
        world.LoseMetadata();
        (await MetadataRebuilderTests.RebuildAsync(world)).Error.ShouldBe(RebuildError.None);
        world.Age();

        (await RefusalAsync(world, former)).ShouldContain("made anew out of blobs");
    }

    [Fact]
    public async Task A_locked_version_that_the_restore_lost_keeps_its_generation()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await LockGuardTests.LockAsync(world);
        await LeakAsync(world, "newer than the backup", Large);
        var former = (await world.Metadata.GetIdentityAsync(default)).Id;
        world.Age();
        world.ForgetIdentity();
        await world.Metadata.GetIdentityAsync(default);
        world.Age();

        (await RefusalAsync(world, former)).ShouldContain("object lock");

        world.Routing.Time.Advance(TimeSpan.FromDays(10));
        await world.NewScan().RunAsync(GiveUp(former), new GarbageScanProgress(), default);
        world.LiveBlobs.ShouldBeEmpty();
    }

    private static GarbageScanOptions GiveUp(Guid generation)
    {
        var options = Unpaced();
        options.ForcedGenerations = new HashSet<Guid> { generation };
        return options;
    }

    private static async Task<string> RefusalAsync(ObjectsWorld world, Guid generation) =>
        (await Should.ThrowAsync<IOException>(
            async () =>
                await world.NewScan().RunAsync(GiveUp(generation), new GarbageScanProgress(), default))).Message;

    /// <summary>The bytes are durable, and the gateway dies before it can say their name.</summary>
    private static async Task LeakAsync(ObjectsWorld world, string key, byte[] bytes)
    {
        world.Metadata.Before = call => call == nameof(IMetadataStore.CommitObjectAsync)
            ? throw new IOException("The gateway dies.") : Task.CompletedTask;
        await Should.ThrowAsync<IOException>(() => world.PutAsync(key, bytes));
        world.Metadata.Before = null;
    }
}
