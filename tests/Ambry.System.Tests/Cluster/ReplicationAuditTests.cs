using System.Diagnostics;
using Ambry.Admin.Api;
using Ambry.Integration.Tests.Support;
using Ambry.SystemTests.Support;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Cluster;

[Collection(OwnClusterCollection.Name)]
[Trait("Form", "Long")]
public sealed class ReplicationAuditTests(ClusterFixture cluster, ITestOutputHelper output)
    : IClassFixture<ClusterFixture>
{
    [Fact]
    public async Task A_withheld_replica_is_in_the_audit_until_it_is_repaired_and_a_dead_node_is_unknown()
    {
        var audit = new AuditClient("--admin", (await cluster.NodeAsync("gateway1")).Admin);
        ClusterNode victim = await cluster.NodeAsync("data2");
        string name = $"127.0.0.1:{victim.Port}";
        string bucket = await cluster.NewBucketAsync();
        string[] photo = ["--bucket", bucket, "--key", "photo"];
        await audit.UntilAsync(report => report.Verdict == "complete");

        // The pause keeps refused fetches from building up a back-off.
        await PostAsync(victim, "replication/pause");
        await SwitchAsync(victim, "disable");
        DateTimeOffset before = DateTimeOffset.UtcNow.AddMilliseconds(-1);
        await cluster.S3.PutObjectAsync(new() { BucketName = bucket, Key = "photo", ContentBody = "pixels" });
        DateTimeOffset after = DateTimeOffset.UtcNow;
        var watch = Stopwatch.StartNew();
        CopiesReport copies = await audit.UntilAsync<CopiesReport>(r => r.Disks.All(d => d.Unknown == 0), photo);
        copies.Copies.Select(copy => copy.State).ShouldBe(["missing", "present", "present"]);
        string blob = copies.Copies[0].Blob;
        AuditReport listed = await audit.UntilAsync(r => r.Copies.Any(c => c.Blob == blob && c.State == "missing"));
        output.WriteLine($"listed after {watch.Elapsed}");
        listed.Verdict.ShouldBe("incomplete");
        listed.Copies.Single(copy => copy.Blob == blob && copy.Node == name).Since!.Value
            .ShouldBeInRange(before, after);
        await UntilAgeAsync(seconds => seconds >= 5);
        output.WriteLine($"in the metric after {watch.Elapsed}");
        (await audit.RunAsync().ShouldExitAsync(1)).ShouldMatch($"{blob} .* {name} ");

        await SwitchAsync(victim, "enable");
        await PostAsync(victim, "replication/resume");
        watch.Restart();
        await audit.UntilAsync(report => report is { Verdict: "complete", Copies: [] });
        output.WriteLine($"complete after {watch.Elapsed}");
        (await audit.UntilCompleteAsync(photo)).Disks.Select(disk => disk.Present).ShouldBe([1, 1, 1]);
        await UntilAgeAsync(seconds => seconds == 0);

        await cluster.KillAsync("data2");
        (await audit.RunAsync().ShouldExitAsync(1)).ShouldContain($"{name} does not answer.");
        (await audit.RunAsync("--blob", blob).ShouldExitAsync(1)).ShouldMatch($"{name} .* unknown");
    }

    /// <summary>Switches both ways by which a node receives blobs: puts, and fetches from its peers.</summary>
    private async Task SwitchAsync(ClusterNode victim, string verb)
    {
        foreach (ClusterNode node in (await cluster.NodesAsync()).Where(node => node.Is("data")))
        {
            string operation = node == victim ? "put" : "fetchBlobs";
            foreach (var replica in (await cluster.StatusAsync(node)).Replicas)
            {
                await PostAsync(node, $"requests/{replica.Partition}/{operation}/{verb}");
            }
        }
    }

    private async Task PostAsync(ClusterNode node, string path)
    {
        using HttpResponseMessage answer = await cluster.Http.PostAsync($"http://{node.Admin}/{path}", null);
        answer.EnsureSuccessStatusCode();
    }

    private async Task UntilAgeAsync(Func<double, bool> holds)
    {
        string url = $"http://{(await cluster.NodeAsync("data1")).Admin}/metrics";
        await Poll.UntilAsync(
            async () => holds(Scrape.Parse(await cluster.Http.GetStringAsync(url))
                ["ambry_audit_oldest_age_seconds{state=\"missing\"}"]),
            AuditClient.Limit,
            "the metric follows the audit");
    }
}
