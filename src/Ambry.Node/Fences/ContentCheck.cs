using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Protocol;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Fences;

/// <summary>
/// Stops a start that lacks the only copy of a partition. Replicas with peers and failed disks stop no start: the node
/// serves the rest, and its readiness names them. Used during one start.
/// </summary>
internal sealed class ContentCheck(ServerOptions options, FenceCopies copies, Fence? fence, ILogger logger)
{
    private readonly Dictionary<PartitionId, RecordedPosition> _onlyCopies =
        new((fence?.Replicas ?? []).Where(entry => entry.Value.IsOnlyCopy));

    /// <summary>The positions that the storage node must reach.</summary>
    public ReplicaPositions Positions { get; } = new((fence?.Replicas ?? []).Where(
        entry => !entry.Value.IsOnlyCopy || !options.AcceptedLoss.HasFlag(AcceptedLoss.Content)))
    {
        RefusesLoss = !options.AcceptedLoss.HasFlag(AcceptedLoss.Content),
        Salvages = options.AcceptedLoss.HasFlag(AcceptedLoss.Content),
    };

    /// <summary>Runs before the disks open, because opening creates what is missing.</summary>
    /// <exception cref="StartupException">The map lacks a partition, or the only disk has no replica.</exception>
    public void Begin(ClusterView view, MetadataCheck metadata)
    {
        if (view.Layout.Version < fence?.MapVersion && _onlyCopies.Keys
            .Except(view.ReplicasOf(options.Node!.Value).Select(replica => replica.Partition)).Any())
        {
            AcceptOrThrow(
                $"the cluster map has version {view.Layout.Version} and lacks partitions that this node had in version "
                + $"{fence.MapVersion}",
                $"Name the newest map in {ServerSettings.ClusterMap.Name}.");
        }

        // Without a fence the order of a first start tells: the replicas exist before the first metadata record.
        if (fence is null && !options.Plan.HasOwnMap && metadata is { HadRecords: true, Restored: null }
            && !copies.HasReplicas(view))
        {
            AcceptOrThrow($"{options.DataFolder} has a metadata store but no partitions", "Put disk0 back.");
        }
    }

    /// <exception cref="StartupException">The only copy of a partition is missing, damaged or outdated.</exception>
    public void End(StorageNode storage)
    {
        ReplicaStatus[] lost =
        [
            .. storage.Replicas
                .Where(replica => storage.View.FindPartition(replica.Partition) is { Redundancy.IsOnlyCopy: true }
                    && _onlyCopies.TryGetValue(replica.Partition, out RecordedPosition had)
                    && HasLess(replica, had))
                .OrderBy(replica => replica.Partition.Value),
        ];
        if (lost is [var first, .. var more])
        {
            string others = more.Length > 0 ? $", like {more.Length} more" : "";
            AcceptOrThrow(
                $"the only copy of partition {first.Partition}, {copies.FolderOf(first)}, is damaged, incomplete or "
                + $"an older copy{others}{(first.Reason is null ? "" : $": {first.Reason.TrimEnd('.')}")}",
                "Put the newest files back.");
        }
    }

    /// <summary>Whether the replica opened damaged, as another store or as an older copy.</summary>
    public static bool HasLess(ReplicaStatus replica, RecordedPosition had) => replica.IsDamaged
        || (replica.IsServing && (replica.Incarnation != had.Incarnation || replica.LastLsn < had.Lsn));

    /// <exception cref="StartupException">The operator has not accepted a loss of content.</exception>
    public void AcceptOrThrow(string loss, string remedy)
    {
        if (!options.AcceptedLoss.HasFlag(AcceptedLoss.Content))
        {
            throw new StartupException(
                $"{loss}. {remedy} {SalvageAdvice.For(options)} Or start once with "
                + $"{AcceptLossFlag.For(AcceptedLoss.Content)}; 'ambryctl mapping lost' then lists the objects that "
                + "are lost.");
        }

        Log.LossAccepted(logger, loss);
    }
}
