using System.Text.Json.Nodes;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Admin;

/// <summary>What `ambryctl` shows of a real process's jobs and workers.</summary>
public sealed class JobsAndWorkersTests
{
    [Fact]
    public async Task Results_survive_a_kill_and_every_layer_lists_its_workers()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync();
        string verify = (await JsonAsync("mapping", "verify"))["id"]!.ToString();
        string orphans = (await JsonAsync("mapping", "orphans"))["id"]!.ToString();

        await ambry.KillAsync();
        await ambry.StartAsync();

        (await JsonAsync("jobs"))["jobs"]!.AsArray().Select(job => $"{job!["id"]} {job["state"]}")
            .ShouldBe([$"{orphans} done", $"{verify} done"]);
        (await JsonAsync("mapping", "job"))["id"]!.ToString().ShouldBe(orphans);
        (await RunAsync("mapping", "job", verify)).ShouldStartWith("verify: every key has its blob");
        (await RunAsync("jobs")).ShouldMatch($"{verify} +verify +done ");

        var workers = (await JsonAsync("workers"))["workers"]!.AsArray().ToDictionary(w => $"{w!["name"]}");
        ((string[])["reclaim", "discard", "lifecycle", "metadata maintenance", "compaction /disk0", "fence"])
            .ShouldBeSubsetOf(workers.Keys);
        workers["reclaim"]!["backlog"]!.GetValue<long>().ShouldBe(0);
        workers["fence"]!.AsObject().ContainsKey("backlog").ShouldBeFalse();
        (await RunAsync("workers")).ShouldMatch("\nreclaim +(idle|running) ");
        using var http = new HttpClient();
        string metrics = await http.GetStringAsync($"{ambry.AdminEndpoint}/metrics");
        metrics.ShouldContain("ambry_worker_failures_total{worker=\"fence\"} 0");
        metrics.ShouldNotContain("ambry_worker_backlog{worker=\"fence\"}");

        async Task<JsonNode> JsonAsync(params string[] words) => JsonNode.Parse(await RunAsync([.. words, "--json"]))!;

        async Task<string> RunAsync(params string[] words)
        {
            (int exit, string output) = await Programs.ControlAsync([.. words, "--admin", ambry.AdminEndpoint]);
            exit.ShouldBe(0, output);
            return output;
        }
    }
}
