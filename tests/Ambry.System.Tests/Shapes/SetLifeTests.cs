using System.Net;
using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Shapes;

public sealed class SetLifeTests
{
    [Fact]
    public async Task Folders_on_one_device_serve_and_count_as_one_disk()
    {
        await using var store = new ShapedStore(Shape.DiskSet);
        store.Machines[0].SeesDevices = true;
        await store.StartAsync();

        StatusSummary status = await store.UntilWholeAsync();

        (status.Tolerance!.State, status.Tolerance.Disks).ShouldBe((FaultTolerance.Unprotected, 0));
        status.Findings.ShouldContain(finding => finding.Kind == "sharedDevice");
        status.Capacity.TotalBytes.ShouldBe(new DriveInfo(store.Folders[0]).TotalSize);
        status.Nodes.SelectMany(node => node.Report!.Disks).Select(disk => disk.MountPath).ShouldBe(store.Folders);
        (await store.ProbeAsync(store.Machines[0], "ready")).ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task Damaged_shared_files_are_mended_from_the_other_disks()
    {
        await using var store = new ShapedStore(Shape.DiskSet);
        await store.StartAsync();
        await store.PutAsync("first");
        await store.StopAsync();
        string[] disks = store.Folders;
        string ring = await File.ReadAllTextAsync($"{disks[0]}/keys");
        string map = await File.ReadAllTextAsync($"{disks[3]}/cluster-map.json");
        await File.WriteAllBytesAsync($"{disks[0]}/keys", new byte[ring.Length]);
        await File.WriteAllTextAsync($"{disks[1]}/keys", $"{ring[..^2]}{(ring[^2] == '0' ? 1 : 0)}\n");
        File.Delete($"{disks[1]}/ambry.node");
        await File.WriteAllBytesAsync($"{disks[2]}/ambry.node", new byte[100]);
        map.ShouldContain("\"version\": ");
        await File.WriteAllTextAsync($"{disks[3]}/cluster-map.json", map.Replace("\"version\": ", "\"version\": 99"));

        await store.StartAsync();

        await store.ShouldReadAllAsync();
        await store.UntilWholeAsync();
        foreach (string disk in disks)
        {
            (await File.ReadAllTextAsync($"{disk}/keys")).ShouldBe(ring);
            (await File.ReadAllTextAsync($"{disk}/cluster-map.json")).ShouldNotContain("\"version\": 99");
        }
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_retired_disk_can_be_left_out_and_added_again()
    {
        await using var store = new ShapedStore(Shape.DiskSet, disks: 11);
        List<string> folders = store.Machines[0].Folders;
        string first = folders[0];
        await store.StartAsync();
        await store.PutAsync("first");

        await store.ControlAsync("cluster", "decommission", "localhost:6667").ShouldExitAsync(0);

        foreach (Action change in (Action[])[() => { }, () => folders.Remove(first)])
        {
            await store.StopAsync();
            change();
            await store.StartAsync();
            StatusSummary status = await store.UntilWholeAsync();
            (status.Nodes.Count, status.Tolerance!.Disks).ShouldBe((10, 2));
        }

        await store.StopAsync();
        ShapedStore.Empty(first);
        folders.Add(first);
        await store.StartAsync();
        (await store.UntilWholeAsync()).Nodes.Count.ShouldBe(11);
        await store.ShouldReadAllAsync();
    }
}
