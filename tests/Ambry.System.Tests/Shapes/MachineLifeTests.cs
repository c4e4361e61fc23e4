using System.Net;
using Ambry.Admin.Api;
using Ambry.Configuration;
using Ambry.Integration.Tests.Support;
using Ambry.Node.DiskSets;

namespace Ambry.SystemTests.Shapes;

/// <summary>The changes that the machines of a cluster from URLs learn from each other.</summary>
public sealed class MachineLifeTests
{
    [Fact]
    [Trait("Form", "Long")]
    public async Task A_cluster_takes_new_hosts_and_ports_but_no_swapped_folders()
    {
        await using var store = new ShapedStore(Shape.Urls, disks: 1);
        await store.StartAsync();
        await store.PutAsync("first");
        await store.StopAsync();

        (StoreMachine one, StoreMachine two) = (store.Machines[0], store.Machines[1]);
        (one.Port, two.Port) = (two.Port, one.Port);
        (await Should.ThrowAsync<StartupException>(() => store.StartAsync(one))).Message.ShouldContain("belong to");
        await store.StopAsync();

        foreach ((int index, StoreMachine machine) in store.Machines.Index())
        {
            (machine.Host, machine.Port) = ($"127.0.71.{index + 1}", FreePorts.Next());
        }

        await store.StartAsync();
        await store.ShouldReadAllAsync();
        await store.UntilStatusAsync(
            status => status.Tolerance!.Machines == 1
                && store.Machines.All(machine => status.Nodes.Any(node => $"http://{node.Machine}" == machine.Url)),
            "the map keeps the old names");
    }

    [Fact]
    public async Task A_machine_with_one_disk_gets_its_damaged_files_from_the_others()
    {
        await using var store = new ShapedStore(Shape.Urls, disks: 1);
        await store.StartAsync();
        await store.PutAsync("first");
        await store.Machines[0].StopAsync();
        foreach (string name in (string[])["keys", "cluster-secret", "cluster-map.json"])
        {
            await File.WriteAllBytesAsync($"{store.Folders[0]}/{name}", new byte[100]);
        }

        await store.StartAsync(store.Machines[0]);

        await store.ShouldReadAllAsync();
    }

    [Fact]
    public async Task The_probes_hold_a_rollout_while_a_machine_refills_and_its_former_disk_does_not_vote()
    {
        await using var store = new ShapedStore(Shape.Urls, disks: 1);
        (StoreMachine first, StoreMachine last) = (store.Machines[0], store.Machines[2]);
        string folder = last.Folders[0];
        await store.StartAsync();
        await store.PutAsync("first");
        await store.PutAsync("second");
        await last.StopAsync();
        Directory.Move(folder, $"{folder}-former");

        store.Flags = ["--replication-rate-within=1KiB"];
        await store.StartAsync(last);
        (await store.ProbeAsync(last, "ready?synced=true")).ShouldBe(HttpStatusCode.ServiceUnavailable);
        (await store.ProbeAsync(first, "cluster?maintenance=true")).ShouldBe(HttpStatusCode.PreconditionFailed);

        await last.StopAsync();
        store.Flags = [];
        await store.StartAsync(last);
        await UntilOkAsync(last, "ready?synced=true");
        await UntilOkAsync(first, "cluster?maintenance=true");
        await store.UntilAsync(
            async () => (await LabelAsync(first)).Roster.Others.Contains(await DiskOfAsync(last)), "no disk is noted");

        await last.StopAsync();
        Directory.Delete(folder, recursive: true);
        Directory.Move($"{folder}-former", folder);
        await store.StartAsync(last);
        await store.UntilAsync(() => Task.FromResult(Directory.Exists($"{folder}/mapping.former-1")), "it votes");
        await store.ShouldReadAllAsync();

        Task UntilOkAsync(StoreMachine machine, string probe) =>
            store.UntilAsync(async () => await store.ProbeAsync(machine, probe) == HttpStatusCode.OK, probe);
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task The_former_majority_follows_a_store_that_was_recovered_without_it()
    {
        await using var store = new ShapedStore(Shape.Urls, disks: 1, machines: 4);
        await store.StartAsync();
        await store.PutAsync("first");
        StatusSummary whole = await store.UntilWholeAsync();
        StoreMachine[] members = [.. store.Machines.Where(machine => whole.Nodes.Any(node =>
            $"http://{node.Machine}" == machine.Url && whole.Metadata!.Members.Any(one => one.Node == node.Name)))];
        StoreMachine other = store.Machines.Except(members).ShouldHaveSingleItem();
        await Task.WhenAll(members[..2].Append(other).Select(machine => machine.StopAsync()));

        await store.UntilStatusAsync(status => status.Tolerance!.Disks < 0, "a leader stays");
        await store.RestoreAsync(other).ShouldExitAsync(0);
        await store.StartAsync(other);
        await store.ShouldReadAllAsync();
        await store.UntilAsync(() => store.TryPutAsync("first-99", 99), "the recovered store takes no upload");

        await store.StartAsync(members[..2]);
        await store.UntilStatusAsync(status => status.Tolerance is { InSync: true, Machines: 1 }, "they stay out");
        await store.ShouldReadAllAsync();
    }

    private static async Task<DiskLabel> LabelAsync(StoreMachine machine) =>
        DiskLabel.TryParse(await File.ReadAllBytesAsync($"{machine.Folders[0]}/{DiskLabel.FileName}"))!;

    private static async Task<KnownDisk> DiskOfAsync(StoreMachine machine)
    {
        DiskLabel label = await LabelAsync(machine);
        return new KnownDisk(label.Node, label.Generation);
    }
}
