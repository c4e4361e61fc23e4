namespace Ambry.ClusterMap;

/// <summary>The meaning of a partition's class in a disk set with fast disks.</summary>
public enum PartitionTier : byte
{
    /// <summary>On the slow disks, or in a store without tiers.</summary>
    Default,

    /// <summary>Copies of small blobs on the fast disks. It cools last, and stays replicated.</summary>
    Resident,

    /// <summary>Copies of large blobs on the fast disks. It cools first, and becomes coded.</summary>
    Staging,

    /// <summary>Has left the fast disks. It takes no blobs, and is removed once it is empty.</summary>
    Cooled,
}
