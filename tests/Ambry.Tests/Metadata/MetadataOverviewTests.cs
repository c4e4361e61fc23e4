using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

public sealed class MetadataOverviewTests
{
    private static readonly DataNodeId[] Names = [.. Enumerable.Range(1, 3).Select(MetadataCluster.Name)];

    [Fact]
    public void Who_is_a_member_the_leader_says_and_not_who_was_removed()
    {
        var removed = Status(Names[1], MetadataRole.Candidate, term: 9, Names);
        var leader = Status(Names[0], MetadataRole.Leader, term: 4, Names[0], Names[2]);
        var former = Status(Names[2], MetadataRole.Leader, term: 3, Names);

        new MetadataOverview(1, [removed, leader, former], [], []).Members.ShouldBe([Names[0], Names[2]], true);
    }

    [Fact]
    public void Without_a_leader_everybody_is_believed()
    {
        var one = Status(Names[0], MetadataRole.Follower, term: 4, Names[0], Names[2]);
        var other = Status(Names[1], MetadataRole.Candidate, term: 5, Names);

        new MetadataOverview(1, [one, other], [], [0]).Members.ShouldBe(Names, true);
    }

    private static MetadataStatus Status(DataNodeId self, MetadataRole role, long term, params DataNodeId[] members) =>
        new(self, [new MetadataShardStatus(0, role, term, null, 1, 1, 1, 1, 0, members)]);
}
