using Ambry.Integration.Tests.Losses;

namespace Ambry.Integration.Tests.Client;

/// <summary>S3 on three nodes that replicate content and metadata over real sockets.</summary>
public sealed class ClusterObjectTests(ClientCluster cluster) : IClassFixture<ClientCluster>
{
    [Fact]
    public async Task A_node_that_missed_writes_serves_them_after_another_has_stopped()
    {
        TestNode[] nodes = cluster.Nodes;
        var data = new StoredData();
        await StoredData.SealAsync(nodes[0]);
        await data.AddAsync(nodes[0]);

        await nodes[2].StopAsync();
        await data.AddAsync(nodes[0]);
        await data.PutAsync(nodes[1], "two-chunks", 5 << 20);
        await nodes[2].StartAsync();
        await nodes[0].StopAsync();

        await data.PutAsync(nodes[2], "afterwards", 1000);
        await data.ShouldReadBackAsync(nodes[2]);
    }
}
