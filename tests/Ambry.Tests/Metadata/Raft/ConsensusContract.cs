using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Raft.Groups;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Ambry.Testing.Metadata.Consensus;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>What the product needs of an <see cref="IConsensus"/>, and so what its simulations may assume.</summary>
[Trait("Speed", "Slow")]
public abstract class ConsensusContract(ITestOutputHelper output)
{
    private static readonly DataNodeId Fourth = MetadataCluster.Name(4);
    private static readonly DataNodeId[] Three = [.. Enumerable.Range(1, 3).Select(MetadataCluster.Name)];

    private protected abstract ConsensusFactory Factory { get; }

    [Fact]
    public async Task A_leader_without_a_majority_serves_nothing_and_its_entry_is_overwritten()
    {
        await using MetadataCluster cluster = await OpenAsync();
        MetadataNode old = await cluster.LeaderAsync(0);
        CancellationToken leading = old.Shards[0].Group.Cluster!.Leading;

        cluster.Network.Isolate(old.Self);
        var stale = old.Shards[0].SubmitAsync(CommandCodec.Encode(MetadataLoad.Create("stale")), default).AsTask();
        MetadataNode next = await cluster.LeaderAsync(0, old.Self);

        (await old.Shards[0].ReadAsync(MetadataLoad.Find("first"), default)).Error.ShouldBe(MetadataError.NoLeader);
        await cluster.UntilAsync(() => leading.IsCancellationRequested && !old.Leads(0), "the old leader's end");
        await cluster.UntilAsync(() => !next.Shards[0].Group.LiveMembers.Contains(old.Self), "a silent member");
        (await cluster.SubmitAsync(0, MetadataLoad.Create("second"))).Error.ShouldBe(MetadataError.None);
        cluster.Network.Rejoin(old.Self);
        (await stale).Error.ShouldBe(MetadataError.NoLeader);
        string[][] contents = await cluster.SettledContentsAsync(0);
        Array.ForEach(contents, content => content.ShouldBe(contents[0]));

        // An entry reaches the cache just after the state.
        await cluster.UntilAsync(() => old.BucketCache.Find("second") is not null, "the second bucket in the cache");
        old.BucketCache.Find("stale").ShouldBeNull();
    }

    [Fact]
    public async Task Only_a_member_with_every_committed_entry_is_elected()
    {
        await using MetadataCluster cluster = await OpenAsync();
        DataNodeId old = (await cluster.LeaderAsync(0)).Self;
        DataNodeId behind = cluster.Nodes.Keys.First(node => node != old);
        cluster.Network.Isolate(behind);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("kept"))).Error.ShouldBe(MetadataError.None);

        await cluster.KillAsync(old, seed: 1);
        cluster.Network.Rejoin(behind);

        await cluster.LeaderAsync(0);
        await cluster.UntilAsync(() => cluster.Nodes[behind].BucketCache.Find("kept") is not null, "the late member");
    }

    [Fact]
    public async Task Members_in_standby_vote_for_the_one_that_may_lead()
    {
        await using MetadataCluster cluster = await OpenAsync();
        MetadataNode old = await cluster.LeaderAsync(0);
        MetadataNode[] others = [.. cluster.Nodes.Values.Where(node => node != old)];
        await cluster.SettledContentsAsync(0);
        long term = old.Shards[0].Group.State.Term;

        await others[0].Shards[0].DrainAsync(default);
        await old.Shards[0].DrainAsync(default);

        (await cluster.LeaderAsync(0)).ShouldBeSameAs(others[1]);
        others[1].Shards[0].Group.State.Term.ShouldBeGreaterThan(term);
        await cluster.UntilAsync(() => old.Shards[0].Leader == others[1].Self, "the former leader to follow");
        (await old.Shards[0].Group.Cluster!.ResignAsync(default)).ShouldBeFalse();
    }

    [Fact]
    public async Task A_member_is_added_only_when_it_has_caught_up_and_then_counts_for_the_majority()
    {
        await using MetadataCluster cluster = await OpenAsync();
        MetadataNode leader = await cluster.LeaderAsync(0);
        (await leader.Shards[0].AddMemberAsync(Fourth, default)).ShouldNotBe(MetadataError.None);
        leader.Shards[0].Members.Count.ShouldBe(3);

        MetadataNode added = await cluster.OpenAsync(Fourth);
        await ChangeAsync(cluster, shard => shard.AddMemberAsync(Fourth, default));
        await cluster.UntilAsync(() => added.BucketCache.Find("first") is not null, "the first bucket");
        added.Shards[0].IsLearner.ShouldBeFalse();
        DataNodeId[] first = [.. cluster.Nodes.Keys.Where(node => node != Fourth)];
        await ChangeAsync(cluster, shard => shard.RemoveMemberAsync(first[0], default));
        await cluster.KillAsync(first[0], seed: 1);
        await cluster.KillAsync(first[1], seed: 2);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("second"))).Error.ShouldBe(MetadataError.None);
        added.Shards[0].Members.ShouldBe([first[1], first[2], Fourth], ignoreOrder: true);
    }

    [Fact]
    public async Task Members_that_open_together_elect_the_newest_log_without_a_timeout()
    {
        await using MetadataCluster cluster = await OpenTogetherAsync(shards: 3);
        foreach ((int shard, DataNodeId node) in Three.Index())
        {
            (await cluster.LeaderAsync(shard)).Self.ShouldBe(node);
        }

        await cluster.KillAsync(Three[2], seed: 1);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("second"))).Error.ShouldBe(MetadataError.None);
        await cluster.KillAsync(Three[1], seed: 2);
        await cluster.KillAsync(Three[0], seed: 3);
        await cluster.OpenTogetherAsync([Three[2], Three[1], Three[0]], Three);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("third"))).Error.ShouldBe(MetadataError.None);
        (await cluster.LeaderAsync(0)).BucketCache.Find("second").ShouldNotBeNull();
    }

    [Fact]
    public async Task A_campaign_at_the_start_does_not_replace_a_leader_with_a_lease()
    {
        await using MetadataCluster cluster = await OpenTogetherAsync(shards: 1);
        await cluster.UntilAsync(
            () => cluster.CopiesOf(0).DistinctBy(copy => copy.Group.State.LastEntryIndex).Count() == 1, "equal logs");
        await cluster.KillAsync(Three[1], seed: 1);
        await cluster.KillAsync(Three[2], seed: 2);

        await cluster.OpenTogetherAsync([Three[1]], Three);
        await cluster.UntilAsync(() => cluster.Nodes[Three[1]].Shards[0].IsOpen, "the start");
        await Pauses.ForAsync(500);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("second"))).Error.ShouldBe(MetadataError.None);
        cluster.CopiesOf(0).Select(copy => copy.Group.State.Term).ShouldBe([1, 1]);
    }

    [Fact]
    public async Task A_member_with_a_peer_in_another_process_waits_out_the_lease()
    {
        await using MetadataCluster cluster = await OpenTogetherAsync(shards: 1);
        await cluster.KillAsync(Three[1], seed: 1);
        await cluster.KillAsync(Three[2], seed: 2);

        await cluster.OpenTogetherAsync(Three[1..], Three[1..]);
        await Pauses.ForAsync(500);

        cluster.CopiesOf(0).Where(copy => copy.IsOpen).ShouldBe([cluster.Nodes[Three[0]].Shards[0]]);
    }

    private static async Task ChangeAsync(MetadataCluster cluster, Func<RaftShard, ValueTask<MetadataError>> change)
    {
        bool isDone = false;
        await cluster.UntilAsync(() => isDone, "a change of the members", async _ =>
        {
            isDone = await change((await cluster.LeaderAsync(0)).Shards[0]) == MetadataError.None;
            await Pauses.ForAsync(20);
            return new CommandOutcome(MetadataError.None);
        });
    }

    private async Task<MetadataCluster> OpenAsync()
    {
        var cluster = new MetadataCluster(output.WriteLine) { Consensus = Factory };
        await cluster.OpenAllAsync(3);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("first"))).Error.ShouldBe(MetadataError.None);
        await cluster.UntilAsync(
            () => cluster.CopiesOf(0).All(copy => !copy.IsLearner && copy.State.AppliedIndex > 1), "three voters");
        return cluster;
    }

    /// <summary>No election timeout ends during the test, and no leader hands over.</summary>
    private async Task<MetadataCluster> OpenTogetherAsync(int shards)
    {
        TimeSpan timeout = await ElectionTimeouts.OutlastAsync(MetadataCluster.Patience);
        var cluster = new MetadataCluster(output.WriteLine, shards)
        {
            Consensus = Factory,
            Timing = RaftTiming.For(timeout) with { SupervisionPeriod = TimeSpan.FromHours(1) },
        };
        await cluster.OpenTogetherAsync(Three, Three);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("first"))).Error.ShouldBe(MetadataError.None);
        return cluster;
    }

    public sealed class OfDotNext(ITestOutputHelper output) : ConsensusContract(output)
    {
        private protected override ConsensusFactory Factory => DotNextConsensus.Create;
    }

    public sealed class OfStandIn(ITestOutputHelper output) : ConsensusContract(output)
    {
        private protected override ConsensusFactory Factory { get; } = StandInConsensus.Factory(new RandomIdSource());
    }
}
