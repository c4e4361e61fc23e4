using Ambry.Metadata.Placement;
using Ambry.Metadata.Raft.Placement;
using Ambry.Protocol;
using Shouldly;
using Xunit;
using Xunit.Abstractions;
using static Ambry.Testing.Metadata.MetadataCluster;

namespace Ambry.Tests.Metadata.Placement;

/// <summary>Each rule holds, and the checks of <see cref="PlacedCluster"/> detect a planted breach of it.</summary>
[Trait("Speed", "Slow")]
public sealed class ShardDeletionTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_copy_is_deleted_only_after_its_leader_confirms_the_removal()
    {
        await using var cluster = new PlacedCluster(output.WriteLine, shards: 1);
        await cluster.StartAsync(nodes: 3);
        var victim = cluster.Members.Nodes.Values.First(node => !node.Leads(0));
        var wrong = cluster.Placement with { Members = [[.. cluster.Placement.Members[0].Except([victim.Self])]] };
        await cluster.UntilAsync(async () =>
            (await cluster.Store.Settings.PutAsync(ShardPlacement.SettingName, wrong.Encode(), null, default))
            .Version > 0);
        (await cluster.Store.PlacementView.ConfirmRemovalAsync(0, victim.Self, default)).ShouldBeNull();

        // The node is added again between the two answers.
        var before = victim.Shards[0];
        cluster.Members.Placement = new FalseConfirmation(wrong, times: 1);
        await cluster.Members.UntilAsync(() => victim.Shards.Find(0) is { IsOpen: true } now && now != before, "it");
        cluster.Members.Log.With("deleted its copy").ShouldBeEmpty();
        await cluster.CheckAsync();

        cluster.Members.Network.Isolate(victim.Self);
        cluster.Members.Placement = new FalseConfirmation(wrong, times: 2);
        await ShouldDetectAsync(cluster, "a member has deleted its copy");
    }

    [Fact]
    public async Task First_members_that_are_wiped_after_their_shards_have_left_form_no_group()
    {
        await using var cluster = new PlacedCluster(output.WriteLine, shards: 1);
        await cluster.StartAsync(nodes: 6);
        await cluster.SettleAsync(4, 5, 6);
        cluster.Members.Placement = null;
        await cluster.WipeAsync(Name(1));
        await cluster.WipeAsync(Name(2));

        var wiped = new[] { await cluster.OpenAsync(Name(1)), await cluster.OpenAsync(Name(2)) };

        await cluster.Members.UntilAsync(() => wiped.All(node => node.Shards[0].IsOpen), "the start");
        wiped.ShouldAllBe(node => node.Shards[0].IsLearner);

        // Nothing is left that knows of the store.
        foreach (DataNodeId node in new[] { Name(1), Name(2), Name(3) })
        {
            await cluster.WipeAsync(node);
        }

        await cluster.Members.OpenAllAsync(3);
        await ShouldDetectAsync(cluster, "an empty group has formed");
    }

    private static Task ShouldDetectAsync(PlacedCluster cluster, string fault) => cluster.UntilAsync(
        async () => (await Record.ExceptionAsync(cluster.CheckAsync))?.Message.Contains(fault) == true);

    private sealed class FalseConfirmation(ShardPlacement placement, int times) : IPlacementView
    {
        private int _calls;

        public ShardPlacement Current => placement;

        public int Level => 0;

        public DataNodeId? LeaderOf(int shard) => null;

        public ValueTask<CommittedMembers?> ConfirmRemovalAsync(int shard, DataNodeId node, CancellationToken token) =>
            new(++_calls <= times ? new CommittedMembers(1, placement.Members[shard]) : null);
    }
}
