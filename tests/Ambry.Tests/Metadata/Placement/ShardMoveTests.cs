using Ambry.Metadata.State;
using Ambry.Testing;
using Ambry.Testing.Linearizability;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;
using static Ambry.Testing.Metadata.MetadataCluster;

namespace Ambry.Tests.Metadata.Placement;

[Trait("Speed", "Slow")]
public sealed class ShardMoveTests(ITestOutputHelper output)
{
    private const int Seed = 69;

    [Fact]
    public async Task Nine_nodes_share_the_keys_and_a_tenth_takes_only_its_share()
    {
        int shards = TestForm.Count(6, 36);
        await using var cluster = new PlacedCluster(output.WriteLine, shards);
        await cluster.StartAsync(nodes: 10);

        await cluster.SettleAsync([.. Enumerable.Range(1, 9)]);

        var (from, to) = (StateKeys.Table(StateKeys.ObjectTable), StateKeys.Table(StateKeys.ObjectTable + 1));
        foreach (var node in cluster.Members.Nodes.Values)
        {
            var rows = await Task.WhenAll(
                node.Shards.Select(one => one.State.ScanAsync(from, to, 999, default).AsTask()));
            double share = (double)rows.Sum(page => page.Count) / PlacedCluster.KeyCount;
            output.WriteLine($"{node.Self} has {share:F2} of the keys");
            share.ShouldBeLessThanOrEqualTo(0.4);
        }

        int before = cluster.Copies;
        await cluster.SettleAsync([.. Enumerable.Range(1, 10)]);
        output.WriteLine($"the tenth node took {cluster.Copies - before} replicas");
        (cluster.Copies - before).ShouldBeInRange(1, shards / 3);

        // A seed without the system shard leads on, also for a process that cannot read the placement.
        await using var late = await cluster.ConnectAsync(Name(10), follows: false);
        await cluster.ShouldHaveAllKeysAsync(late);
    }

    [Fact]
    public async Task Moves_under_power_cuts_stay_linearizable()
    {
        await using var cluster = new PlacedCluster(output.WriteLine, TestForm.Count(3, 36));
        await cluster.StartAsync(nodes: 9);
        var load = new RegisterLoad(cluster.Keys, Seed, "load/") { Think = TimeSpan.FromMilliseconds(100) };
        using var stop = new CancellationTokenSource();
        var (running, random, cuts) = (load.RunAsync(stop.Token), new Random(Seed), 0);

        for (int round = 0; cluster.Copies < TestForm.Count(6, 200); round++)
        {
            int[] staying = [.. Enumerable.Range(1, 9).OrderBy(_ => random.Next()).Take(round % 2 == 0 ? 9 : 3)];
            await cluster.UntilAsync(async () =>
            {
                Task<bool> step = cluster.StepAsync(staying);
                if (cluster.Copies >= 4 * cuts && cluster.Placement.Moves is [var move, ..])
                {
                    await Pauses.ForAsync(random.Next(1, 60));
                    var victim =
                        new[] { move.From, move.To, cluster.Store.Placements.LeaderOf(move.Shard) }[cuts++ % 3];
                    await cluster.Members.KillAsync(victim ??= Name(1), random.Next());
                    await cluster.OpenAsync(victim.Value);
                }

                return await step;
            });
            await cluster.SettleAsync(staying);
        }

        await load.WaitForProgressAsync(10);
        await stop.CancelAsync();
        await running;
        await load.ReadAllAsync();
        output.WriteLine($"{cluster.Copies} moves, {cuts} cuts, {load.Operations} requests, {load.OpenOutcomes} open");
        load.FindViolations().ShouldBeEmpty();
        await cluster.ShouldHaveAllKeysAsync();
        for (int shard = 0; shard < cluster.Store.ShardCount; shard++)
        {
            string[][] contents = await cluster.Members.SettledContentsAsync(shard);
            contents.ShouldBe([contents[0], contents[0], contents[0]]);
        }
    }
}
