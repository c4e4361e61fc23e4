using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

public sealed class SilentMemberTests(ITestOutputHelper output)
{
    private static readonly DataNodeId[] Members = [.. Enumerable.Range(1, 3).Select(MetadataCluster.Name)];

    [Fact]
    public void A_silent_member_is_asked_last_until_it_answers()
    {
        var time = new FakeTimeProvider();
        var directory = new MetadataDirectory(Members, time, NullLogger.Instance);
        directory.Forget(Members[0]);
        directory.Forget(Members[1]);

        time.Advance(TimeSpan.FromSeconds(2));

        directory.Choose(0, new HashSet<DataNodeId>(), random: 0).ShouldBe(Members[2]);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task No_shard_is_handed_over_while_a_member_is_silent()
    {
        await using var cluster = new MetadataCluster(output.WriteLine, shards: 3)
        {
            Timing = MetadataCluster.Patient with { SupervisionPeriod = TimeSpan.FromHours(1) },
        };
        var leader = await cluster.OpenAsync(Members[0], Members[0]);
        await using var client = await cluster.ClientAsync(Members[0]);
        foreach (var member in Members[1..])
        {
            await cluster.OpenAsync(member);
            (await client.AddMemberAsync(member, null, default)).Failure.ShouldBeNull();
        }

        await cluster.KillAsync(Members[2], seed: 1);
        await cluster.UntilAsync(
            () => leader.Shards.All(shard => !shard.IsLeader || !shard.Group.LiveMembers.Contains(Members[2])),
            "the leader to miss the member");

        (await leader.BalanceOnceAsync(default)).ShouldBeFalse();
    }
}
