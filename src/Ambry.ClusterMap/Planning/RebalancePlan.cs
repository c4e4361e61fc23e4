using System.Globalization;
using Ambry.Protocol;

namespace Ambry.ClusterMap.Planning;

/// <summary>
/// Builds a rebalance plan. Departing replicas lower a disk's projected utilization but add no free space, because an
/// old replica is removed only after the new one exists. Not thread safe.
/// </summary>
internal sealed class RebalancePlan
{
    private readonly PlacementState _planState;
    private readonly int _maxMoves;
    private readonly Dictionary<DiskSlot, List<Held>> _byDisk = [];
    private readonly Dictionary<DiskSlot, long> _load = [];
    private readonly List<Held> _held = [];

    public RebalancePlan(ClusterLayout layout, int maxMoves)
    {
        _planState = new PlacementState(layout);
        _maxMoves = maxMoves;
        foreach (DiskSlot disk in layout.HardwareLayout.Datacenters.SelectMany(d => _planState.DisksIn(d.Name)))
        {
            _byDisk.Add(disk, []);
            _load.Add(disk, disk.UsedBytes);
        }

        foreach (PartitionEntry partition in layout.PartitionLayout.Partitions)
        {
            Add(partition);
        }
    }

    public List<ReplicaMove> Moves { get; } = [];

    /// <summary>
    /// Separates two replicas of a partition in one rack or machine, if another has space and fewer of them.
    /// </summary>
    public void SplitRacks()
    {
        foreach (Held held in _held.Where(held => held.MayMove).ToList())
        {
            List<NodeSlot> others = OthersOf(held);
            (int Rack, int Machine) here = NeighboursOf(held.Disk.Node, others);
            if (Moves.Count >= _maxMoves || here == (0, 0) || held.Partition.HasMove)
            {
                continue;
            }

            DiskSlot? to = _planState.FindBest(held.Disk.Node.Datacenter, held.Bytes, others, [held.Disk.Node]);
            if (to is not null && NeighboursOf(to.Node, others) is var there && there != here && IsNoWorse(there, here))
            {
                Move(held, to, $"another replica is in the same {(there.Machine < here.Machine ? "machine" : "rack")}");
            }
        }
    }

    /// <summary>Terminates because each move reduces the sum of the squared loads.</summary>
    public void Balance()
    {
        while (Moves.Count < _maxMoves && FindBestMove() is { } best)
        {
            Move(best.Held, best.To, $"{Percent(best.Held.Disk)} used there, {Percent(best.To)} here");
        }
    }

    /// <summary>Finds a move between the two disks that differ most and can transfer a replica.</summary>
    private (Held Held, DiskSlot To)? FindBestMove()
    {
        (Held, DiskSlot)? best = null;
        double bestGap = 0;
        List<DiskSlot> byLoad = [.. _byDisk.Keys.OrderByDescending(LoadOf).ThenBy(disk => disk.Order)];
        foreach (DiskSlot from in byLoad)
        {
            for (int i = byLoad.Count - 1; i >= 0 && LoadOf(from) - LoadOf(byLoad[i]) > bestGap; i--)
            {
                DiskSlot to = byLoad[i];
                if (to.Node.Datacenter == from.Node.Datacenter
                    && _byDisk[from].Find(held => IsGain(held, to)) is { } held)
                {
                    best = (held, to);
                    bestGap = LoadOf(from) - LoadOf(to);
                }
            }
        }

        return best;
    }

    private bool IsGain(Held held, DiskSlot to)
    {
        if (!held.MayMove || held.Partition.HasMove || to.FreeBytes < held.Bytes || to.Node == held.Disk.Node
            || !IsLessFull(to, held))
        {
            return false;
        }

        List<NodeSlot> others = OthersOf(held);
        return !others.Contains(to.Node)
            && IsNoWorse(NeighboursOf(to.Node, others), NeighboursOf(held.Disk.Node, others));
    }

    private static (int Rack, int Machine) NeighboursOf(NodeSlot node, List<NodeSlot> others) =>
        (others.Count(n => n.Rack == node.Rack), others.Count(n => n.Machine == node.Machine));

    private static bool IsNoWorse((int Rack, int Machine) there, (int Rack, int Machine) here) =>
        there.Rack <= here.Rack && there.Machine <= here.Machine;

    /// <summary>
    /// Whether the target, with the replica, is less full than the source is now. Uses integers, because rounding would
    /// make equal disks swap replicas needlessly.
    /// </summary>
    private bool IsLessFull(DiskSlot to, Held held) =>
        (Int128)(_load[to] + held.Bytes) * held.Disk.CapacityBytes < (Int128)_load[held.Disk] * to.CapacityBytes;

    private void Move(Held held, DiskSlot to, string reason)
    {
        DiskSlot from = held.Disk;
        Moves.Add(new ReplicaMove(
            held.Partition.Id, from.Node.Id, from.MountPath, to.Node.Id, to.MountPath, reason));
        _planState.Take(to, held.Bytes, OthersOf(held));
        _load[from] -= held.Bytes;
        _load[to] += held.Bytes;
        _byDisk[from].Remove(held);

        // One move per partition and plan: two at once would leave one old replica to copy from.
        held.Partition.HasMove = true;
    }

    private List<NodeSlot> OthersOf(Held held) => [.. held.Partition.Replicas
        .Where(other => other != held && other.Disk.Node.Datacenter == held.Disk.Node.Datacenter)
        .Select(other => other.Disk.Node)];

    private double LoadOf(DiskSlot disk) => (double)_load[disk] / disk.CapacityBytes;

    private string Percent(DiskSlot disk) => LoadOf(disk).ToString("P0", CultureInfo.InvariantCulture);

    private void Add(PartitionEntry partition)
    {
        var moved = new MovedPartition(new PartitionId(partition.Id))
        {
            HasMove = partition.Conversion is not null || partition.Replicas.Any(r => r.Replaces is not null),
        };
        foreach (ReplicaEntry replica in partition.Replicas)
        {
            if (_planState.FindDisk(replica) is { } disk)
            {
                bool mayMove = replica.ReplicaState is ReplicaState.Standby or ReplicaState.Leader
                    && _byDisk.ContainsKey(disk);
                var held = new Held(moved, disk, partition.ReplicaCapacityInBytes, mayMove);
                moved.Replicas.Add(held);
                _held.Add(held);
                _byDisk.GetValueOrDefault(disk)?.Add(held);
            }
        }
    }

    private sealed class MovedPartition(PartitionId id)
    {
        public PartitionId Id => id;

        public bool HasMove { get; set; }

        public List<Held> Replicas { get; } = [];
    }

    private sealed class Held(MovedPartition partition, DiskSlot disk, long bytes, bool mayMove)
    {
        public MovedPartition Partition => partition;

        public DiskSlot Disk => disk;

        public long Bytes => bytes;

        /// <summary>It serves, and its disk is available to be copied from.</summary>
        public bool MayMove => mayMove;
    }
}
