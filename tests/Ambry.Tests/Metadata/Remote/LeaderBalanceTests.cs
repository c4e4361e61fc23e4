using Ambry.Metadata;
using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

public sealed class LeaderBalanceTests
{
    [Fact]
    public void Random_leaders_are_spread_with_no_more_moves_than_it_takes()
    {
        int seed = TestSeed.Value;
        var random = new Random(seed);
        for (int round = 0; round < 200; round++)
        {
            int members = random.Next(1, 6);
            int shards = random.Next(1, 33);
            int[] leaders = [.. Enumerable.Range(0, shards).Select(_ => random.Next(members))];

            var moves = LeaderBalance.Plan(Overview(members, leaders));

            int[] counts = Counts(members, leaders);
            int fair = (shards + members - 1) / members;
            moves.Count.ShouldBeLessThanOrEqualTo(
                counts.Sum(count => Math.Max(0, count - (shards / members))), $"seed {seed}");
            moves.Count.ShouldBeGreaterThanOrEqualTo(
                counts.Sum(count => Math.Max(0, count - fair)), $"seed {seed}");
            foreach (var move in moves)
            {
                leaders[move.Shard].ShouldBe(move.From.Port, $"seed {seed}");
                leaders[move.Shard] = move.To.Port;
            }

            counts = Counts(members, leaders);
            (counts.Max() - counts.Min()).ShouldBeLessThanOrEqualTo(1, $"seed {seed}");
        }
    }

    [Fact]
    public void A_member_that_does_not_take_part_is_given_nothing()
    {
        var overview = Overview(2, [0, 0, 0, 0]);
        var outside = overview.Nodes[1].Shards.Select(shard => shard with { Role = MetadataRole.None }).ToList();

        LeaderBalance.Plan(overview with { Nodes = [overview.Nodes[0], overview.Nodes[1] with { Shards = outside }] })
            .ShouldBeEmpty();
    }

    private static int[] Counts(int members, int[] leaders) =>
        [.. Enumerable.Range(0, members).Select(member => leaders.Count(leader => leader == member))];

    private static MetadataOverview Overview(int members, int[] leaders)
    {
        DataNodeId[] names = [.. Enumerable.Range(0, members).Select(number => new DataNodeId("m", number))];
        return new MetadataOverview(
            leaders.Length,
            [
                .. names.Select(name => new MetadataStatus(
                    name,
                    [
                        .. leaders.Select((leader, shard) => new MetadataShardStatus(
                            shard,
                            leader == name.Port ? MetadataRole.Leader : MetadataRole.Follower,
                            1,
                            names[leader],
                            0,
                            0,
                            0,
                            0,
                            0,
                            names)),
                    ])),
            ],
            [],
            []);
    }
}
