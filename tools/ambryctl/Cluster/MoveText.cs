using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.ClusterMap.Status;

namespace Ambry.Control.Cluster;

internal static class MoveText
{
    /// <summary>Listing more would not help the reader.</summary>
    private const int MaxWaits = 5;

    /// <summary>False when the plan has faults.</summary>
    public static async Task<bool> PrintAsync(ControlStreams io, ClusterLayout layout, MovePlan plan)
    {
        if (plan.Faults.Count > 0)
        {
            await io.Error.WriteLineAsync($"ambryctl: {Faults.Text(plan.Faults)}");
            return false;
        }

        var bytes = layout.PartitionLayout.Partitions.ToDictionary(p => p.Id, p => p.ReplicaCapacityInBytes);
        io.Result.Append("moves", plan.Moves.Select(move => new
        {
            Partition = move.Partition.Value,
            From = move.From.ToString(),
            move.FromDisk,
            To = move.To.ToString(),
            move.ToDisk,
            move.Reason,
        }));
        foreach (ReplicaMove move in plan.Moves)
        {
            await io.Output.WriteLineAsync(
                $"partition {move.Partition}: {move.From}{move.FromDisk} -> {move.To}{move.ToDisk}  ({move.Reason})");
        }

        long total = plan.Moves.Sum(move => bytes[move.Partition.Value]);
        await io.Output.WriteLineAsync(plan.Moves.Count == 0
            ? "no replica needs to move"
            : $"{Formats.Count(plan.Moves.Count, "move")}, at most {Formats.Bytes(total)} to copy");
        return true;
    }

    /// <summary>The reported reasons why new replicas are waiting; empty when they are only copying.</summary>
    public static string Waits(IEnumerable<(ReplicaMove Move, ReplicaStatus? To)> moves)
    {
        string[] waits = [.. moves.SelectMany(pair => WaitsOf(pair.Move, pair.To))];
        string more = waits.Length > MaxWaits ? $"; and {waits.Length - MaxWaits} more" : "";
        return waits.Length > 0 ? $"; waiting: {string.Join("; ", waits.Take(MaxWaits))}{more}" : "";
    }

    private static IEnumerable<string> WaitsOf(ReplicaMove move, ReplicaStatus? to)
    {
        if (to?.Fault is { } fault)
        {
            yield return $"partition {move.Partition} on {move.To} does not serve: {fault}";
        }

        foreach (GapStatus gap in to?.Gaps ?? [])
        {
            yield return $"partition {move.Partition} on {move.To} is missing blob {gap.Blob} of {gap.Source}: "
                + $"{gap.Reason}";
        }

        foreach (PeerLagStatus peer in (to?.Peers ?? []).Where(peer => peer.Problem is not null))
        {
            yield return $"partition {move.Partition} on {move.To} gets nothing from {peer.Peer}: {peer.Problem}";
        }
    }
}
