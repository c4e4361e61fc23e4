using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.ClusterMap.Status;
using Ambry.Protocol;

namespace Ambry.Control.Cluster;

/// <summary>
/// Completes the moves recorded in the map by <see cref="MoveProgress"/>, as the servers do. All state is reread from
/// the map and the nodes each time, so any operator can resume after an interruption.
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
            io.Error.WriteLine($"ambryctl: {Faults.Text(result.Faults)}");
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
        var condition = new ClusterCondition(
            from answer in answers
            let status = answer.Value.Status
            where status is not null
            select new NodeCondition(
                $"{answer.Key}", status.MapVersion, [.. status.Replicas.Select(r => ReplicaCondition.Of(r, Gone))]));
        var progress = new MoveProgress(layout, moves, condition, Gone is { } gone ? [gone] : []);
        var copying = progress.Stages[MoveStage.CatchingUp];
        string state = $"{Formats.Count(moves.Count, "move")}: {CountOf(MoveStage.CatchingUp)} catching up, "
            + $"{CountOf(MoveStage.InSync)} in sync, {CountOf(MoveStage.Draining)} draining, "
            + $"{CountOf(MoveStage.Drained)} drained" + Silent(answers)
            + MoveText.Waits(copying.Select(move => (move, Find(answers, move.To, move.Partition))));
        return (progress.Advance(), state);

        int CountOf(MoveStage stage) => progress.Stages[stage].Count();
    }

    private static ReplicaStatus? Find(
        IReadOnlyDictionary<DataNodeId, NodeAnswer> answers, DataNodeId node, PartitionId partition) =>
        answers.GetValueOrDefault(node)?.Status?.Replicas.FirstOrDefault(r => r.Partition == partition.Value);

    private static string Silent(IReadOnlyDictionary<DataNodeId, NodeAnswer> answers)
    {
        string[] silent = [.. answers.Where(pair => pair.Value.Status is null)
            .Select(pair => $"{pair.Key} ({pair.Value.Fault})").Order(StringComparer.Ordinal)];
        return silent.Length > 0 ? $"; no answer from {string.Join(", ", silent)}" : "";
    }
}
