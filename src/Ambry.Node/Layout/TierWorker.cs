using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Node.Workers;

namespace Ambry.Node.Layout;

/// <summary>
/// Keeps the metadata leaders on the fast disks, and queues old data for cooling. Only the leader of the system shard
/// acts. The loop of the leaders owns the fields.
/// </summary>
internal sealed class TierWorker(ILayoutCluster cluster, LayoutWorker edits, TimeProvider time)
{
    private readonly LeaderMoves _leaders = new(time);

    public void Drive(NodeContext node)
    {
        node.Drive("tier leaders", MoveLeadersAsync, LoopInterval.AfterEveryRun(LeaderMoves.PauseMin).OrUntilWork());
        node.Drive("tier ages", AgeAsync, LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(15)));
    }

    private async ValueTask<int> MoveLeadersAsync(CancellationToken token)
    {
        ClusterLayout layout = cluster.Layout;
        if (layout.Tiers is null || !cluster.Leads || !_leaders.IsDue)
        {
            return 0;
        }

        ClusterCondition condition = await cluster.ReadConditionAsync(token);
        int moved = await cluster.Members.MoveLeadersAsync(SetTiers.Leaders(layout, condition), token);
        _leaders.Note(moved);
        return moved;
    }

    private async ValueTask<int> AgeAsync(CancellationToken token)
    {
        ClusterLayout layout = cluster.Layout;
        if (layout.Tiers is not { After.Ticks: > 0 } || !cluster.Leads)
        {
            return 0;
        }

        LayoutStep step = SetTiers.Age(layout, await cluster.ReadConditionAsync(token), time.GetUtcNow());
        return await edits.OfferAsync(layout, step, token);
    }
}
