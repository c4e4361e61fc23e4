using Ambry.Metadata.Placement;
using Ambry.Protocol;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Placement;

public sealed class ShardPlannerTests
{
    [Fact]
    public void Nine_nodes_share_36_shards_and_a_tenth_moves_at_most_twelve_replicas()
    {
        var store = new Model(shards: 36, Hosts(3));
        store.Settle(ShardRules.Of(Hosts(9), replicas: 3));
        store.Loads(node => node.Host).ShouldAllBe(load => load == 12 || load == 13);

        store.Settle(ShardRules.Of(Hosts(10), replicas: 3)).ShouldBeInRange(10, 12);

        store.Loads(node => node.Host).ShouldAllBe(load => load == 11);
        store.Groups.Select(group => group.Count).ShouldBe([5, .. Enumerable.Repeat(3, 35)]);
    }

    [Fact]
    public void A_hundred_machines_get_at_most_one_replica_on_a_disk()
    {
        var store = new Model(shards: 64, Hosts(5));

        store.Settle(new(Hosts(100, disks: TestForm.Count(4, 12)), 5, 5)).ShouldBeLessThan(64 * 5 * 11 / 10);

        store.Loads(node => node.Host).ShouldAllBe(load => load == 3 || load == 4);
        store.Loads(node => $"{node}").ShouldAllBe(load => load == 1);
    }

    [Fact]
    public void Replicas_spread_over_racks_and_prefer_fast_disks()
    {
        ShardHost[] hosts =
            [.. Hosts(9, disks: 2).Select((host, i) => host with { Rack = $"{i / 6}", IsFast = i % 2 > 0 })];
        var store = new Model(shards: 12, Hosts(3));

        store.Settle(new(hosts, 3, 3));

        foreach (var members in store.Groups.Select(group => hosts.Where(host => group.Contains(host.Node))))
        {
            members.Select(host => (host.Rack, host.IsFast)).ShouldBe([("0", true), ("1", true), ("2", true)]);
        }
    }

    [Fact]
    public void A_replica_stays_if_its_only_successor_would_give_one_machine_the_majority()
    {
        ShardHost[] hosts = [.. Hosts(3, disks: 2).Select(host => host with { Stays = host.Machine != "m2" })];
        DataNodeId[] members = [.. Hosts(3).Select(host => host.Node)];

        var plan = ShardPlanner.Next(new(hosts, 3, 3), [new(members, members)], []);

        (plan.Moves.Count, plan.IsSettled, plan.Blocked.Single().From).ShouldBe((0, false, members[2]));
    }

    [Fact]
    public void A_move_removes_the_member_that_has_died_meanwhile_instead_of_its_source()
    {
        DataNodeId[] four = [.. Hosts(4).Select(host => host.Node)];

        ShardPlanner.Next(new(Hosts(4), 3, 3), [new(four, four[1..])], [new(0, four[1], four[3])])
            .Moves.ShouldBe([new(0, four[0], null)]);
    }

    [Fact]
    public void A_member_that_is_lost_during_a_move_within_one_machine_leaves_first()
    {
        ShardHost[] hosts = [.. Hosts(3, disks: 2).Select((host, i) => host with { Stays = i is not (0 or 4) })];
        DataNodeId[] four = [hosts[0].Node, hosts[1].Node, hosts[2].Node, hosts[4].Node];

        ShardPlanner.Next(new(hosts, 3, 3), [new(four, four[..3])], []).Moves.ShouldBe([new(0, four[3], null)]);
    }

    [Fact]
    public void A_shard_with_too_few_replicas_is_not_settled()
    {
        DataNodeId[] three = [.. Hosts(3).Select(host => host.Node)];
        ShardHost[] hosts = [.. Hosts(5).Select((host, i) => host with { Accepts = i < 4 })];

        var plan = ShardPlanner.Next(new(hosts, 5, 5), [new(three, three)], []);

        (plan.Moves.Count, plan.Blocked.Count, plan.IsSettled).ShouldBe((0, 1, false));
    }

    [Fact]
    public void The_model_detects_a_planted_majority_on_one_machine()
    {
        ShardHost[] blind = [.. Hosts(3, disks: 4).Select(host => new ShardHost(host.Node))];

        Should.Throw<ShouldAssertException>(() => new Model(16, Hosts(3)).Settle(new(blind, 3, 3)))
            .Message.ShouldContain("depends on one machine");
    }

    [Fact]
    public void Any_growth_retirement_and_loss_ends_evenly_and_keeps_the_tolerance()
    {
        for (int seed = 0; seed < TestForm.Count(60, 2000); seed++)
        {
            var random = new Random(seed);
            var (replicas, disks) = (3 + (2 * random.Next(2)), random.Next(1, 4));
            var store = new Model(random.Next(1, 20), Hosts(replicas), seed);
            for (int change = 0; change < 4; change++)
            {
                string[] staying = [.. Hosts(12).Select(host => host.Machine).OrderBy(_ => random.Next())
                    .Take(random.Next(replicas, 12))];
                store.Dead = Hosts(12).Select(host => host.Machine).Except(staying).FirstOrDefault(_ => change > 1);
                ShardHost[] hosts =
                    [.. Hosts(12, disks).Select(one => one with { Stays = staying.Contains(one.Machine) })];

                store.Settle(new(hosts, replicas, replicas));

                int[] loads = [.. staying.Select(name => store.Groups.Count(all => all.Any(one => one.Host == name)))];
                loads.Sum().ShouldBe(replicas * store.Groups.Length, $"seed {seed}");
                (loads.Max() - loads.Min()).ShouldBeLessThan(2, $"seed {seed}");
            }
        }
    }

    private static ShardHost[] Hosts(int machines, int disks = 1) =>
    [
        .. from machine in Enumerable.Range(0, machines)
           from disk in Enumerable.Range(1, disks)
           select new ShardHost(new($"m{machine}", disk)) { Machine = $"m{machine}" },
    ];

    /// <summary>Takes the steps of the moves in a random order, and checks the groups after each.</summary>
    private sealed class Model(int shards, ShardHost[] first, int seed = 0)
    {
        private readonly Random _random = new(seed);

        public List<DataNodeId>[] Groups { get; } =
            [.. Enumerable.Range(0, shards).Select(_ => first.Select(host => host.Node).ToList())];

        public string? Dead { get; set; }

        public int[] Loads(Func<DataNodeId, string> keyOf) =>
            [.. Groups.SelectMany(group => group).CountBy(keyOf).Select(load => load.Value)];

        /// <summary>Returns the number of copies that it took.</summary>
        public int Settle(ShardRules rules)
        {
            var (plan, copies) = (new ShardPlan([], [], IsSettled: false), 0);
            for (int round = 0; !plan.IsSettled; round++)
            {
                round.ShouldBeLessThan(2000, $"seed {seed}");
                ShardGroup[] groups = [.. Groups.Select(all => new ShardGroup(all, all.FindAll(n => n.Host != Dead)))];
                plan = ShardPlanner.Next(rules, groups, plan.Moves);
                plan.Moves.SelectMany(move => new[] { move.From, move.To }).OfType<DataNodeId>()
                    .Where(node => node.Host != Dead).ShouldBeUnique($"seed {seed}");
                copies += plan.Moves.Where(_ => _random.Next(4) > 0).Count(Step);
            }

            return copies;
        }

        private bool Step(ShardMove move)
        {
            List<DataNodeId> group = Groups[move.Shard];
            bool adds = move.To is { } to && !group.Contains(to);
            if (adds)
            {
                group.Add(move.To!.Value);
            }
            else
            {
                group.Remove(move.From!.Value).ShouldBeTrue();
            }

            group.Count.ShouldBeGreaterThanOrEqualTo(first.Length, $"seed {seed}");
            (group.Count - group.CountBy(node => node.Host).Max(machine => machine.Value))
                .ShouldBeGreaterThan(group.Count / 2, $"seed {seed}: shard {move.Shard} depends on one machine");
            return adds;
        }
    }
}
