using Ambry.Admin.Observation;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata;
using Ambry.Node;
using Ambry.Node.Cluster;
using Ambry.Node.Layout;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Controller;

/// <summary>
/// Commits the steps of <see cref="ControlPlanner"/> while this process leads the system shard. The map and the
/// metadata store record all progress, and each edit is a compare-and-swap, so a second leader or a kill does no harm.
/// Each duty has its own loop; the fields only pace them.
/// </summary>
internal sealed class ClusterController(INodeComponents node, ClusterObserver observer, TimeProvider time, ILogger log)
{
    /// <summary>The map's loop polls every second, so the other loops rarely have to.</summary>
    private static readonly TimeSpan SnapshotAgeMax = TimeSpan.FromSeconds(1.5);

    private static readonly TimeSpan SettledShardsPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LeaderPauseMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LeaderPauseMax = TimeSpan.FromMinutes(5);

    private readonly NodeSilences _silences = new(time);
    private readonly SuddenFills _fills = new(time);
    private volatile StoreSnapshot? _last;
    private long _shardsCheckedAt;
    private long _leadersMovedAt;
    private volatile int _leaderMovesInRow;

    private IMetadataAdmin Metadata => (IMetadataAdmin)node.MetadataStore.Store!;

    public void Drive(NodeContext context)
    {
        // A disk takes longer than a second to fill the room that its open partitions have.
        Drive("layout", Duty.Map, LoopInterval.WhenIdle(TimeSpan.FromSeconds(1)).OrUntilWork());
        Drive("layout members", Duty.Members, LoopInterval.WhenIdle(TimeSpan.FromSeconds(3)).OrUntilWork());
        Drive("shard moves", Duty.Shards, LoopInterval.WhenIdle(TimeSpan.FromMilliseconds(500)).OrUntilWork());
        if (context.Options.Plan.HasSet)
        {
            Drive("tier leaders", Duty.FastLeaders, LoopInterval.AfterEveryRun(LeaderPauseMin).OrUntilWork());
            Drive("tier ages", Duty.Ages, LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(15)));
        }

        void Drive(string name, Duty duty, LoopInterval interval) =>
            context.Drive(name, token => RunOnceAsync(duty, token), interval);
    }

    private async ValueTask<int> RunOnceAsync(Duty duty, CancellationToken token)
    {
        if (node is not { SharedMap: not null, MetadataStore.Store: IMetadataAdmin } || !node.MetadataStore.Leads(0)
            || await TryObserveAsync(duty, token) is not { } snapshot)
        {
            return 0;
        }

        if (duty == Duty.Map)
        {
            snapshot = snapshot with { Condition = _fills.Mark(snapshot.Layout, snapshot.Condition) };
        }

        var dead = duty == Duty.Members ? _silences.FindDead(snapshot.Layout, snapshot.Condition) : [];
        foreach (ControlStep step in ControlPlanner.Next(duty, snapshot, time.GetUtcNow(), dead))
        {
            if (await CommitAsync(step, snapshot, token) is { } done)
            {
                return done;
            }
        }

        return 0;
    }

    /// <summary>Returns null if the duty has nothing to decide.</summary>
    private async Task<StoreSnapshot?> TryObserveAsync(Duty duty, CancellationToken token)
    {
        Viewpoint here = observer.Here;
        bool isResting = duty == Duty.Shards && here.Placement is { Moves.Count: 0 }
            && time.GetElapsedTime(_shardsCheckedAt) < SettledShardsPause;

        // A new leader may not have heard of the placement yet.
        if (isResting || !ControlPlanner.HasWork(duty, here)
            || (duty == Duty.Members && await Metadata.Placements.ReadAsync(token) is not null))
        {
            return null;
        }

        StoreSnapshot snapshot;
        if (!ControlPlanner.NeedsNodes(duty, here))
        {
            snapshot = new StoreSnapshot(time.GetTimestamp(), here, [], new([]));
        }
        else if (duty != Duty.Map && _last is { } last && last.Layout.Version == here.Layout.Version
            && time.GetElapsedTime(last.BeganAt) < SnapshotAgeMax)
        {
            snapshot = last with { Here = here };
        }
        else
        {
            _last = snapshot = await observer.PollAsync(PollDepth.Conditions, token);
        }

        // The members are asked last, because a silent data node delays the poll.
        return ControlPlanner.NeedsMembers(duty, snapshot.Here)
            ? snapshot with { Metadata = await observer.TryAskMetadataAsync(token) }
            : snapshot;
    }

    /// <summary>Returns the number of changes, or null if the step had nothing to do.</summary>
    /// <exception cref="StepFailedException">The step was refused, or did not finish.</exception>
    /// <exception cref="IOException">The metadata store did not answer.</exception>
    private Task<int?> CommitAsync(ControlStep step, StoreSnapshot snapshot, CancellationToken token) => step switch
    {
        ControlStep.EditMap edit => EditMapAsync(edit.Step, snapshot.Layout.Version, token),
        ControlStep.PlaceShards => PlaceShardsAsync(token),
        ControlStep.ChangeMember member => ChangeMemberAsync(member.Change, token),
        ControlStep.MoveShards => MoveShardsAsync(snapshot, token),
        ControlStep.MoveLeaders leaders => MoveLeadersAsync(leaders.Preferred, token),
        _ => throw new ArgumentOutOfRangeException(nameof(step)),
    };

    private async Task<int?> EditMapAsync(LayoutStep step, long editedFrom, CancellationToken token)
    {
        if (step is { Text.Length: > 0, IsBlocked: false })
        {
            // The step may wait for other machines, whose progress does not wake this one.
            WorkerStatus.KeepActive();
        }

        if (step.Layout is not { } next)
        {
            return null;
        }

        MapAnswer answer = await node.SharedMap!.OfferAsync(next.ToJson(), editedFrom, token);
        switch (answer.Result)
        {
            case MapResult.Taken or MapResult.Known:
                Log.MapChanged(log, next.Version, step.Text);
                return 1;
            case MapResult.Outdated:
                return 0;
            default:
                throw new StepFailedException(
                    $"the cluster map was not changed: {answer.Result} {string.Join("; ", answer.Faults)}");
        }
    }

    private async Task<int?> PlaceShardsAsync(CancellationToken token)
    {
        if (await Metadata.Placements.PlaceAsync(replicas: null, added: [], token) is not null)
        {
            return null;
        }

        Log.MembersChanged(log, "places each metadata shard on some of the machines");
        return 1;
    }

    private async Task<int?> ChangeMemberAsync(MemberChange change, CancellationToken token)
    {
        MetadataChange done = change.Joins
            ? await Metadata.AddMemberAsync(change.Node, progress: null, token)
            : await Metadata.RemoveMemberAsync(change.Node, progress: null, token);
        if (done.Failure is { } failure)
        {
            throw new StepFailedException($"the change that {change} failed: {failure}");
        }

        Log.MembersChanged(log, change.ToString());
        return 1;
    }

    private async Task<int?> MoveShardsAsync(StoreSnapshot snapshot, CancellationToken token)
    {
        _shardsCheckedAt = time.GetTimestamp();
        int done = await Metadata.Placements.MoveAsync(
            placement => ShardHosts.RulesOf(snapshot.Layout, snapshot.Condition, placement), token);
        if (Metadata.Placements.Current is { Moves.Count: > 0 })
        {
            // A copy runs between other machines, and does not wake this one.
            WorkerStatus.KeepActive();
            return done;
        }

        return done > 0 ? done : null;
    }

    /// <summary>Each move stops a shard for an election, so moves that do not last become rarer.</summary>
    private async Task<int?> MoveLeadersAsync(IReadOnlyList<DataNodeId> preferred, CancellationToken token)
    {
        int inRow = _leaderMovesInRow;
        TimeSpan pause = inRow == 0 ? TimeSpan.Zero : Backoff.Doubled(LeaderPauseMin, LeaderPauseMax, inRow - 1);
        if (time.GetElapsedTime(_leadersMovedAt) < pause)
        {
            return null;
        }

        int moved = await Metadata.MoveLeadersAsync(preferred, token);
        (_leadersMovedAt, _leaderMovesInRow) = (time.GetTimestamp(), moved == 0 ? 0 : inRow + 1);
        return moved;
    }
}

/// <summary>The metadata store answered, but did not carry out a step. Repeating the step resumes it.</summary>
internal sealed class StepFailedException(string message) : Exception(message);
