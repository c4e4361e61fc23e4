using System.Text;
using Ambry.ClusterMap;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Shapes;

public sealed class ClusterAddTests
{
    [Fact]
    [Trait("Form", "Long")]
    public async Task An_added_machine_gets_partitions_only_on_its_disk_with_room()
    {
        await using var store = new ShapedStore(Shape.Urls, disks: 1, machines: 4) { Line = ..3, Release = null };
        StoreMachine added = store.Machines[3];
        string name = new Uri(added.Url).Authority;
        AddFullFolder(added);
        await store.StartAsync([.. store.Machines.Take(3)]);
        await store.PutAsync("first");
        (await store.ControlAsync("cluster", "add").ShouldExitAsync(1)).ShouldContain("no disk waits");
        store.Line = ..4;
        await store.StartAsync(added);

        await store.UntilAsync(
            async () => (await store.ControlAsync("cluster", "add", name, "--dry-run")).Exit == 0, "it does not join");
        (await ListUsedNodesAsync(store)).Length.ShouldBe(3);
        await store.UntilAsync(
            async () => (await store.ControlAsync("cluster", "add", name, "--no-wait")).Exit == 0, "it is not added");

        (await ListUsedNodesAsync(store)).ShouldBe(store.Machines.Select(ShapedStore.NodeOf), ignoreOrder: true);
        await store.PutAsync("second");
        await store.ShouldReadAllAsync();
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_set_that_restarts_with_new_folders_uses_only_the_one_with_room()
    {
        await using var store = new ShapedStore(Shape.DiskSet) { Release = null };
        StoreMachine machine = store.Machines[0];
        await store.StartAsync();
        await store.StopAsync();
        machine.Folders.Add($"{machine.Root}/d5");
        Directory.CreateDirectory(machine.Folders[^1]);
        AddFullFolder(machine);

        await store.StartAsync();

        await store.UntilAsync(async () => (await ListUsedNodesAsync(store)).Length > 4, "the set does not grow");
        await store.PutAsync("first");
        (await ListUsedNodesAsync(store)).Length.ShouldBe(5);
    }

    private static void AddFullFolder(StoreMachine machine)
    {
        string folder = Directory.CreateDirectory($"{machine.Root}/full").FullName;
        machine.Folders.Add(folder);
        machine.WholeDisks.Add(folder);
        machine.SwitchOf(folder).Set("full");
    }

    private static async Task<string[]> ListUsedNodesAsync(ShapedStore store)
    {
        string map = await store.ControlAsync("cluster", "show", "--json").ShouldExitAsync(0);
        return [.. ClusterLayout.Parse(Encoding.UTF8.GetBytes(map)).Layout.ShouldNotBeNull(map).PartitionLayout
            .Partitions.SelectMany(partition => partition.Replicas, (_, one) => $"{one.Hostname}:{one.Port}")
            .Distinct()];
    }
}
