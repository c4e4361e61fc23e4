using System.Net;
using Amazon.S3;
using Ambry.Admin.Api;
using Ambry.Configuration;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Shapes;

/// <summary>Shards on some of the nodes, and their recovery, in each shape that has several nodes.</summary>
public sealed class PlacementTests
{
    [Fact]
    public async Task A_disk_set_places_its_shards_and_restores_a_backup_in_parts()
    {
        await using var store = new ShapedStore(Shape.DiskSet, disks: 6) { Shards = 3 };
        await store.StartAsync();
        await store.PutAsync("first");
        (await store.ControlAsync("mapping", "place", "--replicas", "3")).Output.ShouldContain("parity 2 needs 5");

        await store.ControlAsync("mapping", "place").ShouldExitAsync(0);

        await UntilPlacedAsync(store, replicas: 15, nodes: 6);
        (await store.ControlAsync("mapping", "status")).Output.ShouldContain("HAS SHARDS");
        await RestoreBackupAsync(store);
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_disk_set_replaces_no_disk_while_a_shard_needs_it()
    {
        await using var store = new ShapedStore(Shape.DiskSet, disks: 8) { Flags = ["--parity=1"] };
        await store.StartAsync();
        await store.PutAsync("first");
        await store.ControlAsync("mapping", "place", "--replicas", "3").ShouldExitAsync(0);
        await UntilPlacedAsync(store, replicas: 8, nodes: 8);
        await store.StopAsync();
        string[] holders = [.. store.Folders.Where(folder => Directory.Exists($"{folder}/mapping/shard-0001"))];
        Directory.Move(holders[0], $"{holders[0]}-away");
        ShapedStore.Empty(holders[1]);

        (await Should.ThrowAsync<StartupException>(() => store.StartAsync())).Message.ShouldContain("a part of");

        await store.StopAsync();
        Directory.Move($"{holders[0]}-away", holders[0]);
        await store.StartAsync();
        await UntilPlacedAsync(store, replicas: 8, nodes: 8);
        await store.ShouldReadAllAsync();
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_cluster_with_its_own_map_places_shrinks_restarts_and_restores()
    {
        await using var store = new ShapedStore(Shape.OwnMap, machines: 7) { Shards = 4 };
        StoreMachine[] all = [.. store.Machines];
        store.Members = all[..3];
        await store.LaunchAsync();
        string[] place = ["mapping", "place", "--replicas", "3", "--add", .. all[3..6].Select(ShapedStore.NodeOf)];
        await store.UntilAsync(async () => (await store.ControlAsync(place)).Exit == 0, "nothing is placed");
        await store.ControlAsync("mapping", "add-member", ShapedStore.NodeOf(all[6])).ShouldExitAsync(0);
        await store.UntilAsync(async () => (await store.ControlAsync("credential", "seal")).Exit == 0, "no seal");
        await store.PutAsync("first");
        await UntilPlacedAsync(store, replicas: 14, nodes: 7);

        await store.ControlAsync("mapping", "remove-member", ShapedStore.NodeOf(all[1])).ShouldExitAsync(0);

        await UntilPlacedAsync(store, replicas: 14, nodes: 6);
        await store.StopAsync();
        await store.StartAsync();
        await store.ShouldReadAllAsync();
        await store.ControlAsync("mapping", "backups", "take").ShouldExitAsync(0);
        await MoveMetadataAsideAsync(store);
        store.Members = [all[0]];
        await store.LaunchAsync(all[1..]);
        await store.UntilAsync(async () => (await store.RestoreAsync(all[0])).Exit == 0, "nothing is restored");
        await store.LaunchAsync(all[0]);
        place = [.. place[..5], .. all[1..].Select(ShapedStore.NodeOf)];
        await store.UntilAsync(async () => (await store.ControlAsync(place)).Exit == 0, "nothing is placed again");
        await store.ShouldReadAllAsync();
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_cluster_from_URLs_serves_beside_a_dead_shard_and_recovers_it()
    {
        await using var store = new ShapedStore(Shape.Urls, disks: 1, machines: 7) { Flags = ["--parity=1"] };
        await store.StartAsync();
        await store.PutAsync("first");
        await UntilPlacedAsync(store, replicas: 10, nodes: 7);
        await store.ControlAsync("mapping", "place", "--replicas", "3").ShouldExitAsync(0);
        await UntilPlacedAsync(store, replicas: 8, nodes: 7);
        StoreMachine[] lost =
            [.. store.Machines.Where(one => !Directory.Exists($"{one.Folders[0]}/mapping/shard-0000"))];
        await Task.WhenAll(lost.Select(machine => machine.StopAsync()));
        Array.ForEach(lost, machine => Directory.Delete($"{machine.Folders[0]}/mapping", recursive: true));
        await store.UntilStatusAsync(status => status.Metadata?.Shards[1] is { Leader: null }, "shard 1 has a leader");
        await store.StartAsync(lost);

        int stored = 0;
        for (int i = 0; i < 12; i++)
        {
            stored += await store.TryPutAsync($"beside-{i}", 99) ? 1 : 0;
        }

        stored.ShouldBeInRange(1, 11);
        (await store.ProbeAsync(lost[0], "ready")).ShouldBe(HttpStatusCode.OK);
        using AmazonS3Client s3 = ShapedStore.Connect(lost[0]);
        (await Should.ThrowAsync<AmazonS3Exception>(() => s3.ListObjectsAsync(ShapedStore.Bucket))).StatusCode
            .ShouldBe(HttpStatusCode.ServiceUnavailable);

        await lost[0].StopAsync();
        await store.RestoreAsync(lost[0]).ShouldExitAsync(0);
        (await store.TryPutAsync("beside-0", 99) || await store.TryPutAsync("beside-1", 99)).ShouldBeFalse();
        await store.StartAsync(lost[0]);
        await UntilPlacedAsync(store, replicas: 10, nodes: 7);
        await store.ShouldReadAllAsync();
    }

    private static Task<StatusSummary> UntilPlacedAsync(
        ShapedStore store, int replicas, int nodes) => store.UntilStatusAsync(
        status => status is { Progress: null, Tolerance.InSync: true, Metadata: { Placement.Moves: [] } metadata }
            && !status.Findings.Any(finding => finding.Kind is "metadataReplica" or "notReady")
            && NodesOf(metadata).Distinct().Count() == nodes && NodesOf(metadata).Count() == replicas
            && store.Folders.Sum(folder => Directory.GetDirectories($"{folder}/mapping", "shard-*").Length) == replicas,
        "the shards are not placed");

    private static IEnumerable<string> NodesOf(MetadataReport report) =>
        report.Shards.SelectMany(shard => shard.Members, (_, member) => member.Node);

    private static async Task RestoreBackupAsync(ShapedStore store)
    {
        await store.ControlAsync("mapping", "backups", "take").ShouldExitAsync(0);
        await MoveMetadataAsideAsync(store);
        await store.RestoreAsync(store.Machines[0]).ShouldExitAsync(0);
        await store.StartAsync();
        await store.ShouldReadAllAsync();
    }

    private static async Task MoveMetadataAsideAsync(ShapedStore store)
    {
        await store.StopAsync();
        Array.ForEach(store.Folders, folder => Directory.Move($"{folder}/mapping", $"{folder}-mapping"));
    }
}
