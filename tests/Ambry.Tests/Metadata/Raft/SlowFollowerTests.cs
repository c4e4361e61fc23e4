using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Raft.Groups;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>
/// A leader stays while a majority is alive. Each fault also runs without a quorum timeout, as the library is by
/// itself, to show that it fails a round. A pause of the process may cause an election, which has another cause.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class SlowFollowerTests(ITestOutputHelper output)
{
    private const string NoMajority = "steps down: no majority has answered";

    private readonly TaskCompletionSource _disks = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_slow_write_on_both_followers_deposes_no_leader(bool waitsForQuorum)
    {
        await using var cluster = await OpenAsync(waitsForQuorum);
        var (leader, followers) = await RolesAsync(cluster);
        Task<CommandOutcome> writing;
        try
        {
            Array.ForEach(followers, follower => Hold(cluster, follower));
            writing = cluster.SubmitAsync(0, MetadataLoad.Create("slow")).AsTask();
            await UntilFailedTwiceAsync(cluster, leader, followers[0]);
            await UntilFailedTwiceAsync(cluster, leader, followers[1]);
            writing.IsCompleted.ShouldBeFalse("Only the leader has the entry.");
        }
        finally
        {
            _disks.SetResult();
        }

        await ExpectAsync(cluster, writing, waitsForQuorum);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Losing_the_faster_follower_deposes_no_leader(bool waitsForQuorum)
    {
        await using var cluster = await OpenAsync(waitsForQuorum);
        var (leader, followers) = await RolesAsync(cluster);
        Task<CommandOutcome> writing;
        try
        {
            // More rounds than the library queues for a follower.
            Hold(cluster, followers[0]);
            for (int i = 0; i < 40; i++)
            {
                (await cluster.SubmitAsync(0, MetadataLoad.Create($"fast-{i}"))).Error.ShouldBe(MetadataError.None);
            }

            cluster.Network.Isolate(followers[1]);
            writing = cluster.SubmitAsync(0, MetadataLoad.Create("slow")).AsTask();
            await UntilFailedTwiceAsync(cluster, leader, followers[1]);
        }
        finally
        {
            _disks.SetResult();
        }

        await ExpectAsync(cluster, writing, waitsForQuorum);
    }

    [Fact]
    public async Task A_leader_that_waits_for_a_majority_serves_nothing_once_another_can_be_elected()
    {
        await using var cluster = new MetadataCluster(output.WriteLine)
        {
            Timing = MetadataCluster.Patient with
            {
                QuorumTimeout = TimeSpan.FromHours(1),
                ReadTimeout = TimeSpan.FromSeconds(1),
            },
        };
        await cluster.OpenAllAsync(3);
        var (old, _) = await RolesAsync(cluster);
        cluster.Network.Isolate(old.Self);
        await cluster.LeaderAsync(0, old.Self);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("new"))).Error.ShouldBe(MetadataError.None);

        (await old.Shards[0].ReadAsync(MetadataLoad.Find("new"), default)).Error.ShouldBe(MetadataError.NoLeader);
        cluster.Network.Rejoin(old.Self);
        await cluster.UntilAsync(
            () => cluster.Log.With(old.Self.Host, "Warning", "steps down: another member has begun term").Length > 0,
            "the old leader to learn of the new one");
    }

    [Fact]
    public async Task Two_of_five_members_whose_disks_hang_hold_up_no_commit_and_no_read()
    {
        // No request times out, so a round that waited for those two would never end.
        await using var cluster = new MetadataCluster(output.WriteLine)
        {
            Timing = MetadataCluster.Patient with { RequestTimeout = MetadataCluster.Patience * 2 },
        };
        await cluster.OpenAllAsync(5);
        var (_, followers) = await RolesAsync(cluster);
        try
        {
            Array.ForEach(followers[..2], follower => Hold(cluster, follower));
            for (int i = 0; i < 50; i++)
            {
                (await cluster.SubmitAsync(0, MetadataLoad.Create($"fast-{i}"))).Error.ShouldBe(MetadataError.None);
                (await cluster.ReadAsync(0, MetadataLoad.Find($"fast-{i}"))).Rows.Count.ShouldBe(1);
            }
        }
        finally
        {
            _disks.SetResult();
        }
    }

    [Fact]
    public void Proposals_and_reads_outlast_a_failover_at_any_election_timeout()
    {
        RaftTiming.For(TimeSpan.FromSeconds(1)).ShouldBe(new RaftTiming());
        var slow = RaftTiming.For(TimeSpan.FromSeconds(30));
        slow.ProposalTimeout.ShouldBeGreaterThan(slow.ElectionMax * 3);
        slow.ReadTimeout.ShouldBeGreaterThan(slow.ElectionMax);
    }

    private async Task<(MetadataNode Leader, DataNodeId[] Followers)> RolesAsync(MetadataCluster cluster)
    {
        (await cluster.SubmitAsync(0, MetadataLoad.Create("first"))).Error.ShouldBe(MetadataError.None);
        await cluster.SettledContentsAsync(0);
        var leader = await cluster.LeaderAsync(0);
        output.WriteLine(cluster.Log.Take());
        return (leader, [.. cluster.Nodes.Keys.Where(node => node != leader.Self)]);
    }

    /// <summary>The second failure shows that the round of the first is over.</summary>
    private static ValueTask UntilFailedTwiceAsync(MetadataCluster cluster, MetadataNode leader, DataNodeId follower) =>
        cluster.UntilAsync(
            () => cluster.Log.With($"{leader.Self.Host} Debug", follower.Host, "unavailable").Length >= 2
                || cluster.Log.With("steps down").Length > 0,
            $"requests to {follower} to fail");

    private static async Task ExpectAsync(MetadataCluster cluster, Task<CommandOutcome> writing, bool waitsForQuorum)
    {
        (await writing).Error.ShouldBe(MetadataError.None);
        (await cluster.ReadAsync(0, MetadataLoad.Find("slow"))).Rows.Count.ShouldBe(1);
        if (waitsForQuorum)
        {
            cluster.Log.With(NoMajority).ShouldBeEmpty();
        }
        else
        {
            cluster.Log.With("Warning", "steps down").ShouldNotBeEmpty();
        }
    }

    private void Hold(MetadataCluster cluster, DataNodeId node) =>
        ((SimDisk)cluster.DiskOf(node)).SyncBarrier = _disks.Task;

    private async Task<MetadataCluster> OpenAsync(bool waitsForQuorum)
    {
        var cluster = new MetadataCluster(output.WriteLine)
        {
            Timing = MetadataCluster.Patient with
            {
                QuorumTimeout = waitsForQuorum ? MetadataCluster.Patience : TimeSpan.Zero,
            },
        };
        await cluster.OpenAllAsync(3);
        return cluster;
    }
}
