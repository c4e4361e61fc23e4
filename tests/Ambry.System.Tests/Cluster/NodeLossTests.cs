using Ambry.ClusterMap;
using Ambry.Integration.Tests.Support;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Cluster;

/// <summary>
/// A cluster of three nodes under load loses each of them in turn: killed, stopped, wiped. Nothing acknowledged is
/// lost, clients see no error but 503, and in the end all replicas hold the same.
/// </summary>
[Collection(OwnClusterCollection.Name)]
[Trait("Form", "Long")]
public sealed class NodeLossTests(ClusterFixture cluster, ITestOutputHelper output) : IClassFixture<ClusterFixture>
{
    private const int Seed = 20_264;

    /// <summary>Requests that succeed while a node is away, and after it came back.</summary>
    private const int Requests = 200;

    [Fact]
    public async Task Each_node_killed_stopped_and_wiped_under_load_loses_nothing_acknowledged()
    {
        var load = new ObjectLoad(cluster.S3, await cluster.NewBucketAsync(), Seed);
        using var stop = new CancellationTokenSource();
        var running = load.RunAsync(stop.Token);
        await load.WaitForProgressAsync(Requests);
        foreach (string node in (string[])["data1", "data2", "data3"])
        {
            await cluster.KillAsync(node);
            await load.WaitForProgressAsync(Requests);
            await cluster.StartNodeAsync(node);

            await cluster.SuspendAsync(node);
            await load.WaitForProgressAsync(Requests);
            await cluster.ResumeAsync(node);
            await load.WaitForProgressAsync(Requests);

            await cluster.KillAsync(node);
            await cluster.WipeAsync(node);
            await load.WaitForProgressAsync(Requests);
            await cluster.StartNodeAsync(node);
            await Poll.UntilAsync(
                () => IsServingAsync(node), Poll.Limit, $"{node} serves after it was wiped");
        }

        await stop.CancelAsync();
        await running;
        output.WriteLine(
            $"seed {Seed}: {load.Acknowledged} objects, {load.Deleted} deleted, {load.Reads} reads; "
            + $"{load.Refusals} times 503, the longest for {load.LongestRefusal}; the slowest request {load.Slowest}");
        load.Faults.ShouldBeEmpty();
        await load.VerifyAsync();
        await Poll.UntilAsync(IsInSyncAsync, Poll.Limit, "no replica lacks what another one has");
        string admin = (await cluster.NodeAsync("data1")).Admin;
        output.WriteLine(await ClusterFixture.ControlAsync("verify", "cluster", "--content", "--admin", admin));
    }

    private async Task<bool> IsServingAsync(string name)
    {
        var status = await cluster.StatusAsync(await cluster.NodeAsync(name));
        return status.Replicas.All(replica => replica.State is ReplicaState.Standby or ReplicaState.Leader);
    }

    private async Task<bool> IsInSyncAsync()
    {
        foreach (var node in (await cluster.NodesAsync()).Where(node => node.Is("data")))
        {
            var status = await cluster.StatusAsync(node);
            if (status.Replicas.Any(replica => replica.Peers.Any(peer => peer.LagBytes > 0)))
            {
                return false;
            }
        }

        return true;
    }
}
