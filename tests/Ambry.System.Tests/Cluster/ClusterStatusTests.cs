using Ambry.Admin.Api;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Cluster;

[Collection(OwnClusterCollection.Name)]
[Trait("Form", "Long")]
public sealed class ClusterStatusTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task A_gateway_without_disks_sees_all_nodes_and_misses_a_killed_one()
    {
        string admin = (await cluster.NodeAsync("gateway1")).Admin;
        string victim = $"127.0.0.1:{(await cluster.NodeAsync("data2")).Port}";
        await UntilAsync(IsWell, "all is well");

        await cluster.KillAsync("data2");
        await UntilAsync(
            summary => summary.Findings.Any(finding => finding.Kind == "nodeUnreachable" && finding.Node == victim),
            "the node is missed");

        await cluster.StartNodeAsync("data2");
        await UntilAsync(IsWell, "all is well again");
        (await ClusterFixture.ControlAsync("status", "--node", victim, "--admin", admin)).ShouldMatch("disk0 +serving");

        Task UntilAsync(Func<StatusSummary, bool> holds, string what) =>
            Poll.UntilAsync(async () => holds(await AskAsync(admin)), TimeSpan.FromSeconds(90), what);
    }

    /// <summary>The machine's own disk may be nearly full.</summary>
    private static bool IsWell(StatusSummary summary) => summary.Capacity.TotalBytes > 0
        && summary.Nodes.Count(node => node.Report?.Disks.Count == 1) == 3
        && summary.Findings.All(finding => finding.Kind is "diskSpace" or "metadataDisk");

    private async Task<StatusSummary> AskAsync(string admin) => (StatusSummary)AdminJson.TryRead(
        await cluster.Http.GetByteArrayAsync($"http://{admin}/status"), typeof(StatusSummary))!;
}
