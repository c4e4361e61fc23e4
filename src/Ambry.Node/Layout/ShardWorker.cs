using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata.Placement;
using Ambry.Node.Workers;
using Ambry.Protocol;

namespace Ambry.Node.Layout;

/// <summary>
/// Moves the shards of a placed store, and then spreads their leaders. Only the leader of the system shard acts.
/// </summary>
internal sealed class ShardWorker(ILayoutCluster cluster, TimeProvider time)
{
    private static readonly TimeSpan SettledPause = TimeSpan.FromSeconds(3);

    private readonly LeaderMoves _leaders = new(time);
    private long _ranAt;

    public void Drive(NodeContext node) =>
        node.Drive("shard moves", RunOnceAsync, LoopInterval.WhenIdle(TimeSpan.FromMilliseconds(500)).OrUntilWork());

    private async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (!cluster.Leads || cluster.Members.Placements is not { Current: { } before } placements
            || (before.Moves.Count == 0 && time.GetElapsedTime(_ranAt) < SettledPause))
        {
            return 0;
        }

        _ranAt = time.GetTimestamp();
        ClusterLayout layout = cluster.Layout;
        ClusterCondition condition =
            layout.HardwareLayout.DiskSet is null ? new([]) : await cluster.ReadConditionAsync(token);
        int done = await placements.MoveAsync(now => ShardHosts.RulesOf(layout, condition, now), token);
        ShardPlacement after = placements.Current;
        if (after.Moves.Count > 0)
        {
            // A copy runs between other machines, and does not wake this one.
            WorkerStatus.KeepActive();
        }
        else if (_leaders.IsDue && !SetTiers.FastNodes(layout).Any())
        {
            _leaders.Note(await cluster.Members.MoveLeadersAsync([.. after.Holders], token));
        }

        return done;
    }
}
