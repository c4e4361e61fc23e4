namespace Ambry.ClusterMap;

/// <summary>The operator's choices for a disk set with fast disks. Immutable.</summary>
/// <param name="BytesPerSecond">The rate at which a cooling partition is copied.</param>
/// <param name="After">The age at which data cools although the fast disks have room; zero for never.</param>
/// <param name="HasFastMajority">Whether the metadata store has so few members that the fast ones decide.</param>
public sealed record TierPolicy(long BytesPerSecond, TimeSpan After, bool HasFastMajority)
{
    /// <summary>The rate is a fifth of a hard disk's, and moves 2.6 TiB a day.</summary>
    public static readonly TierPolicy Default = new(32L << 20, TimeSpan.Zero, HasFastMajority: false);
}
