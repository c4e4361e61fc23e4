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
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(5);

    private TimeSpan _pause;
    private long _movedAt;

    public void Drive(NodeContext node)
    {
        node.Drive("tier leaders", MoveLeadersAsync, LoopInterval.AfterEveryRun(PauseMin).OrUntilWork());
        node.Drive("tier ages", AgeAsync, LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(15)));
    }

    /// <summary>Each move stops a shard for an election, so moves that do not last become rarer.</summary>
    private async ValueTask<int> MoveLeadersAsync(CancellationToken token)
    {
        ClusterLayout layout = cluster.Layout;
        if (layout.Tiers is null || !cluster.Leads || time.GetElapsedTime(_movedAt) < _pause)
        {
            return 0;
        }

        ClusterCondition condition = await cluster.ReadConditionAsync(token);
        int moved = await cluster.Members.MoveLeadersAsync(SetTiers.Leaders(layout, condition), token);
        _pause = TimeSpan.FromTicks(moved == 0 ? 0 : Math.Clamp(2 * _pause.Ticks, PauseMin.Ticks, PauseMax.Ticks));
        _movedAt = time.GetTimestamp();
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
