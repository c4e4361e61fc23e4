using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata;
using Ambry.Node.Cluster;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Layout;

/// <summary>
/// Carries out the changes that <see cref="LayoutPlanner"/> and <see cref="MemberPlanner"/> choose. Only the leader of
/// the system shard acts. It keeps no state, and each edit is a compare-and-swap on the map, so a second leader or a
/// kill does no harm.
/// </summary>
internal sealed class LayoutWorker(ILayoutCluster cluster, ILogger logger)
{
    /// <summary>A disk takes longer than this to fill the room that its open partitions have.</summary>
    private static readonly LoopInterval Interval = LoopInterval.WhenIdle(TimeSpan.FromSeconds(1)).OrUntilWork();

    /// <summary>Two loops, because a new member may copy for minutes while replicas move.</summary>
    public void Drive(NodeContext node)
    {
        node.Drive("layout", EditMapAsync, Interval);
        node.Drive("layout members", ChangeMembersAsync, LoopInterval.WhenIdle(TimeSpan.FromSeconds(3)).OrUntilWork());
        new ShardWorker(cluster, node.Time).Drive(node);
        if (node.Options.Plan.HasSet)
        {
            new TierWorker(cluster, this, node.Time).Drive(node);
        }
    }

    /// <summary>Returns 1 if it changed the map.</summary>
    /// <exception cref="IOException">The change was refused, or the metadata store did not answer.</exception>
    public async ValueTask<int> EditMapAsync(CancellationToken token)
    {
        ClusterLayout layout = cluster.Layout;
        if (!cluster.Leads || !LayoutPlanner.HasWork(layout))
        {
            return 0;
        }

        ClusterCondition condition = await cluster.ReadConditionAsync(token);
        bool needsMembers = ReplacementPlanner.InProgress(layout).Count > 0;
        DataNodeId[] members =
            needsMembers ? [.. (await cluster.ReadGroupsAsync(token)).SelectMany(group => group.Members)] : [];
        if (needsMembers && members.Length == 0)
        {
            return 0;
        }

        LayoutStep step = LayoutPlanner.Next(layout, condition, members);
        if (step.Text.Length > 0 && !step.IsBlocked)
        {
            // The step may wait for other machines, whose progress does not wake this one.
            WorkerStatus.KeepActive();
        }

        return await OfferAsync(layout, step, token);
    }

    /// <inheritdoc cref="EditMapAsync"/>
    public async ValueTask<int> OfferAsync(ClusterLayout layout, LayoutStep step, CancellationToken token)
    {
        if (step.Layout is not { } next)
        {
            return 0;
        }

        MapAnswer answer = await cluster.OfferAsync(next, layout.Version, token);
        switch (answer.Result)
        {
            case MapResult.Taken or MapResult.Known:
                Log.MapChanged(logger, next.Version, step.Text);
                return 1;
            case MapResult.Outdated:
                return 0;
            default:
                throw new IOException(
                    $"the cluster map was not changed: {answer.Result} {string.Join("; ", answer.Faults)}");
        }
    }

    /// <summary>Returns 1 if it changed the members.</summary>
    /// <exception cref="IOException">The change failed. Repeating it resumes it.</exception>
    public async ValueTask<int> ChangeMembersAsync(CancellationToken token)
    {
        ClusterLayout layout = cluster.Layout;
        if (!cluster.Leads || !MemberPlanner.HasWork(layout)
            || (cluster.Members.Placements.Current ?? await cluster.Members.Placements.ReadAsync(token)) is not null)
        {
            return 0;
        }

        ClusterCondition condition = await cluster.ReadConditionAsync(token);
        if (ShardHosts.IsDue(layout, condition)
            && await cluster.Members.Placements.PlaceAsync(replicas: null, added: [], token) is null)
        {
            Log.MembersChanged(logger, "places each metadata shard on some of the machines");
            return 1;
        }

        if (MemberPlanner.Next(layout, condition, await cluster.ReadGroupsAsync(token)) is not { } change)
        {
            return 0;
        }

        MetadataChange done = change.Joins
            ? await cluster.Members.AddMemberAsync(change.Node, progress: null, token)
            : await cluster.Members.RemoveMemberAsync(change.Node, progress: null, token);
        if (done.Failure is { } failure)
        {
            throw new IOException($"the change that {change} failed: {failure}");
        }

        Log.MembersChanged(logger, change.ToString());
        return 1;
    }
}
