using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Remote;

[Trait("Speed", "Slow")]
public sealed class ChosenLeaderTests(ITestOutputHelper output)
{
    /// <summary>On a loaded machine another member may win now and then.</summary>
    private const int AttemptsMax = 12;

    [Fact]
    public async Task Each_member_can_be_made_the_leader_whatever_its_election_timeout()
    {
        await using var cluster = new MetadataCluster(output.WriteLine, shards: 1);
        await cluster.OpenAllAsync(3);
        foreach (var chosen in cluster.Nodes.Values)
        {
            for (int attempt = 0; await cluster.LeaderAsync(0) is var leader && leader != chosen; attempt++)
            {
                attempt.ShouldBeLessThan(AttemptsMax, $"{chosen.Self} never wins");
                var other = cluster.Nodes.Values.Single(node => node != leader && node != chosen);
                await other.Shards[0].Group.LeaveElectionToAsync(chosen.Self, default);
                await leader.Shards[0].HandOverAsync("a test", default);
            }
        }
    }
}
