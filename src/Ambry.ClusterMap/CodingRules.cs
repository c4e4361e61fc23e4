using Ambry.Protocol;

namespace Ambry.ClusterMap;

/// <summary>The rules of <see cref="ClusterLayoutRules"/> for codes and fragment numbers. Pure.</summary>
internal static class CodingRules
{
    public static void Check(ClusterLayout layout, LayoutFaults faults)
    {
        foreach (PartitionEntry partition in layout.PartitionLayout.Partitions)
        {
            if (FaultOf(partition, layout.HardwareLayout) is { } fault)
            {
                faults.Add($"layout.partitionLayout.partitions[{partition.Id}]", fault);
            }
        }
    }

    private static string? FaultOf(PartitionEntry partition, HardwareLayout hardware)
    {
        if (partition.Coding is not { } code)
        {
            return partition.Replicas.Any(replica => replica.Fragment is not null)
                ? "has a replica with a fragment, but no coding"
                : null;
        }

        int[] numbers = [.. partition.Replicas.Select(replica => replica.Fragment).OfType<int>()];
        bool hasFullReplica = numbers.Length < partition.Replicas.Count;
        return !code.IsValid ? $"has the code {code}; data must be {ErasureCode.DataMin} to {ErasureCode.DataMax}, "
                + $"and parity {ErasureCode.ParityMin} to {ErasureCode.ParityMax}"
            : hardware.Datacenters.Count > 1 ? "is coded, which a map with several data centres does not allow"
            : numbers.Any(number => number < 0 || number >= code.Width)
                ? $"has a fragment outside 0 to {code.Width - 1}"
            : !hasFullReplica && numbers.Distinct().Count() < code.Data
                ? $"has no full replica and fewer than {code.Data} distinct fragments, so no blob could be read"
            : null;
    }
}
