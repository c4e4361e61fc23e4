using System.Globalization;
using System.Text.Json.Nodes;
using Ambry.Integration.Tests.Support;
using Ambry.Testing.Linearizability;
using Xunit.Abstractions;

namespace Ambry.SystemTests.Cluster;

/// <summary>
/// The three members of a mapping are killed, stopped and cut off from each other while clients read, list and write
/// with conditions: whatever was acknowledged stays, and all that the clients saw has one order.
/// </summary>
[Collection(OwnClusterCollection.Name)]
[Trait("Form", "Long")]
public sealed class MetadataHistoryTests(ClusterFixture cluster, ITestOutputHelper output)
    : IClassFixture<ClusterFixture>
{
    private const int Seed = 5_026;

    /// <summary>Changes that are acknowledged while something is away, and after it came back.</summary>
    private const int Changes = 100;

    private static readonly string[] Members = ["data1", "data2", "data3"];

    [Fact]
    public async Task What_clients_see_has_one_order_whatever_happens_to_the_members()
    {
        await using var links = await CutLinksAsync();
        var load = new RegisterLoad(new S3RegisterStore(cluster.S3, await cluster.NewBucketAsync()), Seed)
        {
            Think = TimeSpan.FromMilliseconds(50),
        };
        using var stop = new CancellationTokenSource();
        var running = load.RunAsync(stop.Token);
        await load.WaitForProgressAsync(Changes);
        foreach (string member in Members)
        {
            await StepAsync(load, $"{member} killed", () => cluster.KillAsync(member));
            await StepAsync(load, $"{member} back", () => cluster.StartNodeAsync(member));

            // Who has just come back leads nothing, and nobody would miss it.
            string leader = await FindLeaderAsync();
            await StepAsync(load, $"leader {leader} stopped", () => cluster.SuspendAsync(leader));
            await StepAsync(load, $"{leader} goes on", () => cluster.ResumeAsync(leader));
            leader = await FindLeaderAsync();
            await StepAsync(load, $"leader {leader} cut off", () => links.Set(leader, LinkState.Silent));
            await StepAsync(load, $"{leader} connected", () => links.Set(leader, LinkState.Up));
        }

        await KillTogetherAsync(load, ["data1", "data2"]);
        await KillTogetherAsync(load, Members);
        await stop.CancelAsync();
        await running;
        await load.ReadAllAsync();

        output.WriteLine($"seed {Seed}: {load.Operations} operations, {load.OpenOutcomes} with an open outcome");
        load.Faults.ShouldBeEmpty();
        load.FindViolations().ShouldBeEmpty();
    }

    /// <summary>The member that leads the most shards, when each has a leader.</summary>
    private async Task<string> FindLeaderAsync()
    {
        var members = (await cluster.NodesAsync()).Where(node => Members.Contains(node.Name)).ToList();
        List<string?> leaders = [null];
        await Poll.UntilAsync(
            async () =>
            {
                string status = await cluster.Http.GetStringAsync(
                    new Uri($"http://{members[0].Admin}/mapping/status"));
                leaders = [.. JsonNode.Parse(status)!["shards"]!.AsArray().Select(shard => (string?)shard!["leader"])];
                return leaders.TrueForAll(leader => leader is not null);
            },
            Poll.Limit,
            "every shard has a leader");
        return members.MaxBy(member => leaders.Count(leader => leader!.EndsWith(
            string.Create(CultureInfo.InvariantCulture, $":{member.Port}"), StringComparison.Ordinal)))!.Name;
    }

    private async Task KillTogetherAsync(RegisterLoad load, string[] members)
    {
        await Task.WhenAll(members.Select(cluster.KillAsync));

        // Together: a member is ready only with a majority.
        await Task.WhenAll(members.Select(cluster.StartNodeAsync));
        await load.WaitForProgressAsync(Changes);
        output.WriteLine($"{string.Join(", ", members)} killed and back: {load.TakeLongestPause()} without a change");
    }

    private async Task StepAsync(RegisterLoad load, string what, Func<Task> act)
    {
        load.TakeLongestPause();
        await act();
        await load.WaitForProgressAsync(Changes);
        var pause = load.TakeLongestPause();
        output.WriteLine($"{what}: {pause.TotalMilliseconds:0} ms without a change");
    }

    /// <summary>Puts a relay into every connection from one member to another.</summary>
    private async Task<MemberLinks> CutLinksAsync()
    {
        var nodes = (await cluster.NodesAsync()).Where(node => Members.Contains(node.Name)).ToList();
        await cluster.StopAsync();
        var links = new MemberLinks();
        foreach (var from in nodes)
        {
            string file = Path.Combine(from.Dir, "node.json");
            JsonNode config = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
            var routes = new JsonArray();
            foreach (var to in nodes.Where(node => node != from))
            {
                int port = links.Add(from.Name, to.Name, to.Port);
                routes.Add(new JsonObject
                {
                    ["to"] = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{to.Port}"),
                    ["via"] = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}"),
                });
            }

            config["routes"] = routes;
            await File.WriteAllTextAsync(file, config.ToJsonString());
        }

        await cluster.StartAsync();
        return links;
    }

    private sealed class MemberLinks : IAsyncDisposable
    {
        private readonly List<(string From, string To, LinkRelay Relay)> _relays = [];

        public int Add(string from, string to, int port)
        {
            var relay = new LinkRelay(port);
            _relays.Add((from, to, relay));
            return relay.Port;
        }

        /// <summary>All links of a member with the others, both ways.</summary>
        public Task Set(string member, LinkState state)
        {
            foreach (var (from, to, relay) in _relays)
            {
                if (from == member || to == member)
                {
                    relay.Set(state);
                }
            }

            return Task.CompletedTask;
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var (_, _, relay) in _relays)
            {
                await relay.DisposeAsync();
            }
        }
    }
}
