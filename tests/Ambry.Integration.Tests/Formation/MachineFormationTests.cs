using Ambry.Testing;

namespace Ambry.Integration.Tests.Formation;

public sealed class MachineFormationTests
{
    private const int Enough = 300;

    private readonly FormationWorld _world = new("a", "b", "c");

    [Theory]
    [InlineData(3, false)]
    [InlineData(3, true)]
    [InlineData(5, true)]
    public Task Any_order_of_starts_and_kills_ends_in_one_cluster(int size, bool wipes) => FormationWorld.RunAsync(() =>
    {
        for (int seed = TestSeed.Value; seed < TestSeed.Value + 200; seed++)
        {
            var random = new Random(seed);
            string[] hosts = [.. Enumerable.Range(0, size).Select(number => $"h{number}")];
            var world = new FormationWorld(hosts);
            for (int step = 0; step < 400; step++)
            {
                string host = hosts[random.Next(size)];
                if (world.Machines[host].Process is null && random.Next(3) == 0)
                {
                    world.Start(host);
                }
                else if (world.IsIdle || random.Next(10 * size) == 0)
                {
                    world.Kill(host, wipes && random.Next(2) == 0);
                }
                else
                {
                    world.RunOne(random);
                }

                world.Clusters.Length.ShouldBeLessThan(2, $"seed {seed}");
            }

            hosts.Where(host => world.Machines[host].Process is null).ToList().ForEach(host => world.Start(host));
            for (int step = 0; step < 20_000 && !world.IsIdle; step++)
            {
                world.RunOne(random);
            }

            world.IsIdle.ShouldBeTrue($"seed {seed}");
            world.Clusters.Length.ShouldBe(1, $"seed {seed}");
        }
    });

    [Fact]
    public Task Empty_machines_wait_for_one_that_may_hold_the_cluster() => FormationWorld.RunAsync(() =>
    {
        StartAll();
        _world.Run(Enough);
        _world.Kill("c", wipes: false);
        Wipe("a");
        Wipe("b");

        _world.Run(Enough);
        _world.Machines["a"].Waits.ShouldBe(["c:9000 is down"]);

        _world.Start("c");
        _world.Run(Enough);
        _world.Machines.Values.ShouldAllBe(machine => machine.Disk!.ClusterSecret == "cluster 1");
    });

    [Fact]
    public Task A_seed_on_its_way_prevents_a_second_cluster() => FormationWorld.RunAsync(() =>
    {
        StartAll();
        _world.Run(Enough, name => name is "b receives a seed" or "c steps");
        Wipe("a");

        _world.Run(Enough, name => name is "b receives a seed");
        _world.Run(Enough);

        _world.Created.ShouldBe(1);
        _world.IsIdle.ShouldBeTrue();
    });

    [Fact]
    public Task A_seed_that_moves_between_two_answers_prevents_a_second_cluster() => FormationWorld.RunAsync(() =>
    {
        StartAll();
        _world.Run(Enough, name => name is "b steps");
        Wipe("a");

        // b answers while it is empty, then takes the seed from c, and c answers after it is wiped.
        _world.Run(Enough, name => name is "b steps" or "a asks c state");
        _world.Run(Enough, name => name is "a asks c state");
        Wipe("c");
        _world.Run(Enough, name => name is "c steps");

        _world.Created.ShouldBe(1);
    });

    [Fact]
    public Task Different_lines_form_nothing_and_name_the_difference() => FormationWorld.RunAsync(() =>
    {
        var world = new FormationWorld("a", "b", "c", "d");
        world.Start("a", "a", "b", "c");
        world.Start("b", "c", "b", "a");
        world.Start("c");
        world.Start("d");

        world.Run(Enough);

        world.Created.ShouldBe(0);
        world.Machines["a"].Waits.ShouldBe(["c:9000 has a different command line: only it has http://d:9000/d"]);
        world.Machines["d"].Waits[0].ShouldEndWith("only this machine has http://d:9000/d");
    });

    [Fact]
    public Task A_longer_line_joins_through_any_machine_and_learns_of_data() => FormationWorld.RunAsync(() =>
    {
        var world = new FormationWorld("a", "b", "c", "d");
        world.Machines["b"].Disk = FormationWorld.Seed("old");
        world.Machines["c"].Disk = FormationWorld.Seed("old") with { HasData = true };
        world.Start("b", "a", "b", "c");
        world.Start("c", "a", "b", "c");
        world.Start("d");

        world.Run(Enough);

        world.Machines["d"].Disk.ShouldNotBeNull().HasData.ShouldBeTrue();
        world.Clusters.ShouldBe(["old"]);
    });

    [Fact]
    public Task An_empty_machine_does_not_choose_between_two_clusters() => FormationWorld.RunAsync(() =>
    {
        _world.Machines["b"].Disk = FormationWorld.Seed("one");
        _world.Machines["c"].Disk = FormationWorld.Seed("two");
        StartAll();

        _world.Run(Enough);

        _world.Machines["a"].Disk.ShouldBeNull();
        _world.Machines["a"].Waits.ShouldHaveSingleItem().ShouldEndWith("b:9000 is in one, c:9000 is in two");
    });

    private void StartAll() => _world.Machines.Keys.ToList().ForEach(host => _world.Start(host));

    private void Wipe(string host)
    {
        _world.Kill(host, wipes: true);
        _world.Start(host);
    }
}
