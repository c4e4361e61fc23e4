using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.ClusterMap.Status;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// Completes the moves recorded in the map: once a new replica is in sync the old one is marked as leaving, and once
/// that is drained it is removed from the map. All state is reread from the map and the nodes each time, so any
/// operator can resume after an interruption.
/// </summary>
internal sealed class MoveRun(ControlStreams io, ClusterNodes nodes)
{
    /// <summary>The limit on consecutive attempts that find the map concurrently changed or unavailable.</summary>
    private const int MaxFailures = 30;

    private static readonly TimeSpan PollPause = TimeSpan.FromSeconds(2);

    private string _reported = string.Empty;
    private int _failures;

    /// <summary>A permanently lost node, whose data is not waited for.</summary>
    public DataNodeId? Gone { get; init; }

    /// <summary>Waits until all matching moves are complete; false when they cannot be completed from here.</summary>
    public async Task<bool> FinishAsync(Func<ReplicaMove, bool> isOurs, CancellationToken token)
    {
        while (true)
        {
            ClusterLayout layout = await nodes.ReadAsync(token);
            List<ReplicaMove> moves = [.. ReplicaMoves.InProgress(layout).Where(isOurs)];
            if (moves.Count == 0)
            {
                return true;
            }

            (ClusterLayoutResult? step, string state) = await NextAsync(layout, moves, token);
            await ReportAsync(state);
            if (step is not null && !await ApplyAsync(layout, step, token))
            {
                return false;
            }

            if (step is null || _failures > 0)
            {
                await PauseAsync(token);
            }
        }
    }

    public Task PauseAsync(CancellationToken token) => Task.Delay(PollPause, io.Time, token);

    /// <summary>False when retrying cannot help.</summary>
    public async Task<bool> ApplyAsync(ClusterLayout from, ClusterLayoutResult result, CancellationToken token)
    {
        if (result.Layout is not { } to)
        {
            await io.Error.WriteLineAsync($"ambryctl: {Faults.Text(result.Faults)}");
            return false;
        }

        _failures = await nodes.WriteAsync(from, to, token) ? 0 : _failures + 1;
        return _failures < MaxFailures;
    }

    /// <summary>Prints the state only when it has changed.</summary>
    public async Task ReportAsync(string state)
    {
        if (state != _reported)
        {
            _reported = state;
            await io.Output.WriteLineAsync(state);
        }
    }

    private async Task<(ClusterLayoutResult? Step, string State)> NextAsync(
        ClusterLayout layout, List<ReplicaMove> moves, CancellationToken token)
    {
        IReadOnlyDictionary<DataNodeId, NodeAnswer> answers = await nodes.AskAsync(
            moves.SelectMany(move => new[] { move.From, move.To }).Where(node => node != Gone), layout, token);
        var leaving = layout.PartitionLayout.Partitions
            .SelectMany(p => p.Replicas.Where(r => r.ReplicaState == ReplicaState.Inactive)
                .Select(r => (new PartitionId(p.Id), new DataNodeId(r.Hostname, r.Port))))
            .ToHashSet();
        ILookup<Stage, ReplicaMove> byStage = moves.ToLookup(move =>
            StageOf(move, answers, leaving.Contains((move.Partition, move.From))));
        string state = $"{Formats.Count(moves.Count, "move")}: {byStage[Stage.CatchingUp].Count()} catching up, "
            + $"{byStage[Stage.InSync].Count()} in sync, {byStage[Stage.Draining].Count()} draining, "
            + $"{byStage[Stage.Drained].Count()} drained" + Silent(answers)
            + MoveText.Waits(byStage[Stage.CatchingUp].Select(move => (move, Find(answers, move.To, move.Partition))));
        ClusterLayoutResult? step = null;
        if (byStage.Contains(Stage.Drained))
        {
            step = ReplicaMoves.Finish(layout, [.. byStage[Stage.Drained]]);
        }
        else if (byStage.Contains(Stage.InSync))
        {
            step = ReplicaMoves.MarkLeaving(layout, [.. byStage[Stage.InSync]]);
        }

        return (step, state);
    }

    private Stage StageOf(ReplicaMove move, IReadOnlyDictionary<DataNodeId, NodeAnswer> answers, bool isLeaving)
    {
        ReplicaStatus? to = Find(answers, move.To, move.Partition);
        if (to is not { State: ReplicaState.Standby or ReplicaState.Leader } || !(to.Level || LacksOnlyWhatIsGone(to)))
        {
            return Stage.CatchingUp;
        }

        if (move.From == Gone)
        {
            return Stage.Drained;
        }

        if (!isLeaving)
        {
            return Stage.InSync;
        }

        // Use the node's own report: until it learns that the replica is leaving, it still accepts writes.
        return Find(answers, move.From, move.Partition) is { State: ReplicaState.Inactive, Drained: true }
            ? Stage.Drained
            : Stage.Draining;
    }

    /// <summary>Data that only a lost node had is not waited for.</summary>
    private bool LacksOnlyWhatIsGone(ReplicaStatus replica) =>
        Gone is { } gone && replica.Gaps.Count > 0 && replica.Gaps.All(gap => gap.Source == gone.ToString());

    private static ReplicaStatus? Find(
        IReadOnlyDictionary<DataNodeId, NodeAnswer> answers, DataNodeId node, PartitionId partition) =>
        answers.GetValueOrDefault(node)?.Status?.Replicas.FirstOrDefault(r => r.Partition == partition.Value);

    private static string Silent(IReadOnlyDictionary<DataNodeId, NodeAnswer> answers)
    {
        string[] silent = [.. answers.Where(pair => pair.Value.Status is null)
            .Select(pair => $"{pair.Key} ({pair.Value.Fault})").Order(StringComparer.Ordinal)];
        return silent.Length > 0 ? $"; no answer from {string.Join(", ", silent)}" : "";
    }

    private enum Stage
    {
        CatchingUp,
        InSync,
        Draining,
        Drained,
    }
}
