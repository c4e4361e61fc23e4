using Ambry.ClusterMap;

namespace Ambry.Testing.Simulation.Cluster;

/// <summary>Checks a step of the planners in a set with tiers by trying every loss, without their arithmetic.</summary>
public static class TierInvariants
{
    /// <exception cref="SimulationFault">The step breaks a promise.</exception>
    public static void Check(ClusterLayout before, ClusterLayout after)
    {
        var nodes = after.HardwareLayout.Datacenters[0].DataNodes.ToDictionary(node => (node.Hostname, node.Port));
        var earlier = before.PartitionLayout.Partitions.ToDictionary(partition => partition.Id);
        int machines = nodes.Values.DistinctBy(node => node.MachineId).Count() >= 3 ? 1 : 0;
        foreach (PartitionEntry partition in after.PartitionLayout.Partitions)
        {
            PartitionEntry? old = earlier.GetValueOrDefault(partition.Id);
            if (old?.Replicas.SequenceEqual(partition.Replicas) == true)
            {
                continue;
            }

            string name = $"partition {partition.Id}";
            bool isFast = partition.Tier is PartitionTier.Resident or PartitionTier.Staging;
            ClusterModel.Demand(old is not null || partition.Id > earlier.Keys.Max(), $"{name} reuses an id");
            ClusterModel.Demand(
                (old is null && isFast)
                || !partition.Replicas.Select(NodeOf).Except(old?.Replicas.Select(NodeOf) ?? []).Any(n => n.IsFast),
                $"{name} moves to a fast disk");

            // A write waits for two copies, so after the loss of a machine two others must remain.
            ReplicaEntry[] kept = [.. partition.Replicas.Where(one => one.ReplicaState != ReplicaState.Inactive)];
            int data = partition.Coding?.Data ?? 1;
            ClusterModel.Demand(
                !isFast || Survives(kept, data, machines * (data == 1 ? 2 : 1), one => NodeOf(one).MachineId),
                $"{name} has too many copies on one machine");
            ClusterModel.Demand(
                !isFast || Survives(kept, data, after.HardwareLayout.DiskSet!.Parity, one => one.Hostname + one.Port),
                $"{name} survives fewer disks than the parity");
        }

        DataNodeLayout NodeOf(ReplicaEntry replica) => nodes[(replica.Hostname, replica.Port)];
    }

    private static bool Survives(ReplicaEntry[] left, int data, int losses, Func<ReplicaEntry, string> domainOf) =>
        (left.Any(one => one.Fragment is null) || left.DistinctBy(one => one.Fragment).Count() >= data)
        && (losses == 0 || left.Select(domainOf).Distinct()
            .All(lost => Survives([.. left.Where(one => domainOf(one) != lost)], data, losses - 1, domainOf)));
}
