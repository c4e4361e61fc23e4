using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>A newcomer that is a member and has not heard of it: the group needs its vote.</summary>
[Trait("Speed", "Slow")]
public sealed class JoiningTests(ITestOutputHelper output)
{
    private static readonly DataNodeId One = MetadataCluster.Name(1);
    private static readonly DataNodeId Two = MetadataCluster.Name(2);
    private static readonly DataNodeId Three = MetadataCluster.Name(3);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_first_of_two_is_elected_by_a_second_that_never_heard_that_it_is_one(bool isRestarted)
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAsync(One, One);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("early"))).Error.ShouldBe(MetadataError.None);
        await cluster.OpenAsync(Two);
        CutAfterPromote(cluster, Two);
        using var stop = new CancellationTokenSource();
        var adding = AddAsync(cluster.Nodes[One], Two, stop.Token);
        await cluster.UntilAsync(() => cluster.Nodes[One].Shards[0].Members.Count == 2, "two members");
        await cluster.KillAsync(One, seed: 1);
        await stop.CancelAsync();
        await Record.ExceptionAsync(() => adding);
        cluster.Nodes[Two].Shards[0].Members.ShouldNotContain(Two);
        if (isRestarted)
        {
            await cluster.KillAsync(Two, seed: 2);
            await cluster.OpenAsync(Two);
        }

        cluster.Network.Heal(One, Two);
        await cluster.OpenAsync(One, One);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("late"))).Error.ShouldBe(MetadataError.None);
        (await cluster.ReadAsync(0, MetadataLoad.Find("early"))).Rows.Count.ShouldBe(1);
        await cluster.UntilAsync(() => cluster.Nodes[Two].Shards[0].Members.Count == 2, "the second to know");
    }

    [Fact]
    public async Task Of_three_the_second_is_elected_by_a_third_that_never_heard_that_it_is_one()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAsync(One, One);
        await cluster.OpenAsync(Two);
        await cluster.UntilAsync(() => cluster.Nodes[One].Shards[0].IsLeader, "a leader");
        (await AddAsync(cluster.Nodes[One], Two, default)).ShouldBe(MetadataError.None);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("early"))).Error.ShouldBe(MetadataError.None);
        await cluster.OpenAsync(Three);
        CutAfterPromote(cluster, Three);
        var leader = await cluster.LeaderAsync(0);
        var other = leader.Self == One ? Two : One;
        using var stop = new CancellationTokenSource();
        var adding = AddAsync(leader, Three, stop.Token);
        await cluster.UntilAsync(() => cluster.Nodes[other].Shards[0].Members.Count == 3, "three members");

        await cluster.KillAsync(leader.Self, seed: 1);
        await stop.CancelAsync();
        await Record.ExceptionAsync(() => adding);

        (await cluster.SubmitAsync(0, MetadataLoad.Create("late"))).Error.ShouldBe(MetadataError.None);
        (await cluster.ReadAsync(0, MetadataLoad.Find("early"))).Rows.Count.ShouldBe(1);
        await cluster.UntilAsync(() => cluster.Nodes[Three].Shards[0].Members.Count == 3, "the third to know");
    }

    [Fact]
    public async Task A_newcomer_that_cannot_be_told_is_not_added_and_nothing_changes()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAsync(One, One);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("early"))).Error.ShouldBe(MetadataError.None);
        await cluster.OpenAsync(Two);
        cluster.Network.Refuses = (_, request) => MetadataRequestCodec.TryDecode(request) is PromotionRequest;

        (await AddAsync(cluster.Nodes[One], Two, default)).ShouldBe(MetadataError.Unavailable);

        cluster.Nodes[One].Shards[0].Members.ShouldBe([One]);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("late"))).Error.ShouldBe(MetadataError.None);
        cluster.Network.Refuses = null;
        (await AddAsync(cluster.Nodes[One], Two, default)).ShouldBe(MetadataError.None);
        cluster.Nodes[One].Shards[0].Members.ShouldBe([One, Two]);
    }

    [Fact]
    public async Task One_that_lacks_what_was_committed_is_not_welcome_and_stays_on_probation()
    {
        await using var cluster = new MetadataCluster(output.WriteLine);
        await cluster.OpenAsync(One, One);
        (await cluster.SubmitAsync(0, MetadataLoad.Create("early"))).Error.ShouldBe(MetadataError.None);
        var two = await cluster.OpenAsync(Two);
        await cluster.UntilAsync(() => two.Shards.MayOpen, "the newcomer");
        await two.ServeStreamAsync(0, Stream.Null, default);
        two.Shards[0].Group.IsStarted.ShouldBeTrue();
        var status = cluster.Nodes[One].Status().Shards[0];
        var request = new PromotionRequest(0, status.Term, status.CommittedIndex, status.CommittedIndex, [One]);

        (await two.Shards[0].Group.PromoteAsync(request, default)).ShouldBe(MetadataError.Unavailable);

        two.Shards[0].IsLearner.ShouldBeTrue();
        (await AddAsync(cluster.Nodes[One], Two, default)).ShouldBe(MetadataError.None);
        two.Shards[0].IsLearner.ShouldBeFalse();
    }

    /// <summary>From the moment that the newcomer may vote, the one that welcomed it reaches it no more.</summary>
    private static void CutAfterPromote(MetadataCluster cluster, DataNodeId newcomer) =>
        cluster.Network.Answered = (from, to, request) =>
        {
            if (to == newcomer && MetadataRequestCodec.TryDecode(request) is PromotionRequest)
            {
                cluster.Network.Cut(from, to);
            }
        };

    private static Task<MetadataError> AddAsync(MetadataNode leader, DataNodeId node, CancellationToken token) =>
        leader.Shards[0].AddMemberAsync(node, token).AsTask();
}
