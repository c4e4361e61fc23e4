using Ambry.Admin.Api;
using Ambry.ClusterMap.Planning;

namespace Ambry.Admin.Status;

/// <summary>The findings about fast disks. An overflow that cooling will end is none. Pure.</summary>
internal static class TierRules
{
    /// <summary>Above it, one more partition would pass the 75 % that a fast disk may reach.</summary>
    private const double FillMax = 0.6875;

    public static IEnumerable<StatusFinding> Check(TierStatus? tiers)
    {
        if (tiers is { IsCrowded: true, FastCopies: > 0 })
        {
            yield return Findings.Attention(
                "tierLimit",
                $"The slow disks are at their limit with {tiers.CooledPartitions} cooled partitions, so new data "
                + "bypasses the fast disks",
                "Delete old objects. Flush less often, raise `tier.after`, or use larger fast disks.",
                "tiers.md#limits");
        }

        if (tiers is { TakesSmall: false, CoolingPartitions: 0, Fast.FillMax: > FillMax })
        {
            yield return Findings.Attention(
                "fastDiskFull",
                "Metadata or other files fill a fast disk, so new data goes to the slow disks",
                "Remove other programs' files, or replace the disk with a larger one.",
                "tiers.md#limits");
        }
    }
}
