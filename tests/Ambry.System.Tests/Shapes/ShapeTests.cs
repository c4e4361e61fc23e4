using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Formation;

namespace Ambry.SystemTests.Shapes;

/// <summary>What every shape of store must do alike.</summary>
public sealed class ShapeTests
{
    public static TheoryData<Shape> Shapes => [.. Enum.GetValues<Shape>()];

    [Theory]
    [MemberData(nameof(Shapes))]
    public async Task A_store_starts_again_and_recovers_or_names_a_lost_part(Shape shape)
    {
        await using var store = new ShapedStore(shape);
        store.Flags = shape == Shape.OneDisk
            ? []
            : ["--metadata-election-timeout=1s", "--peers-answer-timeout=3s", "--replication-rate-within=1GiB"];
        await store.StartAsync();
        await store.PutAsync("first");
        FaultTolerance tolerance = (await store.UntilWholeAsync()).Tolerance!;
        (tolerance.Disks, tolerance.Machines).ShouldBe(
            shape switch { Shape.OneDisk => (0, 0), Shape.DiskSet => (1, 0), Shape.Urls => (2, 1), _ => (1, 1) });
        await store.StopAsync();

        string folder = store.Folders[0];
        Directory.Move($"{folder}/mapping", $"{folder}-mapping");
        if (shape == Shape.OneDisk)
        {
            (await Should.ThrowAsync<StartupException>(() => store.StartAsync())).Message
                .ShouldContain("ambry restore");
            await store.StopAsync();
            Directory.Move($"{folder}-mapping", $"{folder}/mapping");
        }
        else
        {
            Directory.Delete($"{folder}/disk0/partitions", recursive: true);
        }

        await store.StartAsync();
        await store.ShouldReadAllAsync();
        (await store.UntilWholeAsync()).Tolerance.ShouldBe(tolerance);
    }

    [Theory]
    [MemberData(nameof(Shapes))]
    public async Task A_store_without_metadata_is_restored_with_the_objects_since_its_backup(Shape shape)
    {
        await using var store = new ShapedStore(shape);
        await store.StartAsync();
        await store.PutAsync("kept");
        await store.PutAsync("overwritten");
        await store.UntilAsync(
            async () => (await store.ControlAsync("mapping", "backups", "take")).Exit == 0, "no backup is taken");
        await store.PutAsync("overwritten");
        await store.PutAsync("later");
        await store.UntilWholeAsync();
        await store.StopAsync();
        foreach (string mapping in store.Folders.Select(folder => $"{folder}/mapping").Where(Directory.Exists))
        {
            Directory.Delete(mapping, recursive: true);
        }

        StoreMachine first = store.Machines[0];
        store.Members = [first];
        if (store.Machines.Count > 1)
        {
            await store.LaunchAsync([.. store.Machines.Skip(1)]);
            StatusSummary dead = await store.UntilStatusAsync(
                status => status.Nodes.Count(node => node.Report is null) == first.Folders.Count, "nodes stay down");
            dead.Tolerance!.State.ShouldBe(FaultTolerance.Unavailable);
        }

        await store.RestoreAsync(first).ShouldExitAsync(0);
        await store.LaunchAsync(first);
        foreach (StoreMachine other in shape == Shape.OwnMap ? store.Machines.Skip(1) : [])
        {
            string node = $"127.0.0.1:{other.Port + NodePorts.Distance}";
            await store.UntilAsync(
                async () => (await store.ControlAsync("mapping", "add-member", node)).Exit == 0, "no member is added");
        }

        await store.ShouldReadAllAsync();
        await store.PutAsync("restored");
    }

    [SkippableTheory]
    [MemberData(nameof(Shapes))]
    [Trait("Form", "Long")]
    public async Task A_store_of_an_earlier_release_is_upgraded_and_reaches_the_protection_of_its_parity(Shape shape)
    {
        await using var store = new ShapedStore(shape, shape == Shape.DiskSet ? 7 : null);
        store.Release = Environment.GetEnvironmentVariable("AMBRY_TEST_RELEASE");
        Skip.If(store.Release is null, "AMBRY_TEST_RELEASE names no folder with the programs of an earlier release.");
        store.Flags = shape == Shape.DiskSet ? ["--parity=3"] : [];
        await store.StartAsync();
        await store.PutAsync("old");

        store.Release = null;
        foreach (StoreMachine machine in store.Machines)
        {
            await machine.StopAsync();
            await store.StartAsync(machine);
            await store.PutAsync($"{machine.Port}");
            await store.UntilStatusAsync(status => status.Tolerance!.InSync, "the machine does not catch up");
        }

        int disks = shape switch { Shape.OneDisk => 0, Shape.DiskSet => 3, Shape.Urls => 2, _ => 1 };
        await store.UntilStatusAsync(status => status.Tolerance!.Disks == disks, "the protection stays lower");
        await store.ShouldReadAllAsync();
    }
}
