using System.Collections.Concurrent;
using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Node.DiskSets;

/// <summary>
/// Collects one <see cref="ReplicaSurvey"/> from each disk of a starting set, and decides whether the other disks can
/// rebuild a lost replica. A disk waits only for the surveys that its decision needs. Thread safe.
/// </summary>
/// <param name="local">All nodes of this machine. The nodes of other machines count as complete.</param>
/// <param name="opening">The local nodes that the start opens.</param>
internal sealed class SurveyRound(IReadOnlyCollection<DataNodeId> local, IEnumerable<DataNodeId> opening)
{
    // Null for a disk that failed before its survey. An entry is added before its task completes.
    private readonly ConcurrentDictionary<DataNodeId, ReplicaSurvey?> _surveys = new();
    private readonly Dictionary<DataNodeId, TaskCompletionSource> _given = opening.ToDictionary(
        node => node, _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    /// <summary>Records that the node's opening failed. A survey that it has given stays.</summary>
    public void Leave(DataNodeId node) => TryGive(node, survey: null);

    /// <summary>
    /// Returns the lost replicas of the node that the others cannot rebuild. A later opening of the node gets none: a
    /// running set is better off with the rest of that disk.
    /// </summary>
    public async Task<PartitionId[]> FindBeyondRepairAsync(
        DataNodeId node, ReplicaSurvey survey, ClusterLayout layout, CancellationToken token)
    {
        if (!TryGive(node, survey))
        {
            return [];
        }

        HashSet<uint> lost = [.. survey.Lost.Select(partition => partition.Value)];
        PartitionEntry[] doubtful = [.. layout.PartitionLayout.Partitions.Where(entry => lost.Contains(entry.Id))];
        while (true)
        {
            DataNodeId[] pending = [.. _given.Keys.Where(other => !_surveys.ContainsKey(other))];
            doubtful = [.. doubtful.Where(entry => !CanRebuild(entry, pending, arePendingComplete: false))];
            if (!Array.Exists(doubtful, entry => CanRebuild(entry, pending, arePendingComplete: true)))
            {
                return [.. doubtful.Select(entry => new PartitionId(entry.Id))];
            }

            await Task.WhenAny(pending.Select(other => _given[other].Task)).WaitAsync(token);
        }
    }

    private bool TryGive(DataNodeId node, ReplicaSurvey? survey) =>
        _given.TryGetValue(node, out TaskCompletionSource? given) && _surveys.TryAdd(node, survey)
        && given.TrySetResult();

    private bool CanRebuild(PartitionEntry partition, DataNodeId[] pending, bool arePendingComplete) =>
        SetRules.CanRebuild(
            partition, node => pending.Contains(node) ? arePendingComplete : IsComplete(node, partition));

    private bool IsComplete(DataNodeId node, PartitionEntry partition) =>
        _surveys.TryGetValue(node, out ReplicaSurvey? survey)
            ? survey?.Incomplete.Contains(new PartitionId(partition.Id)) == false
            : !local.Contains(node);
}
