namespace Ambry.ClusterMap;

/// <summary>
/// A replica's lifecycle state. <see cref="ReplicaEligibility"/> defines the operations allowed in each.
/// </summary>
public enum ReplicaState
{
    /// <summary>Out of service, whether or not its node is up.</summary>
    Offline,

    /// <summary>New, and still catching up with its peers.</summary>
    Bootstrap,

    Standby,

    /// <summary>At most one per partition and data centre; not needed for correctness.</summary>
    Leader,

    /// <summary>Leaving: read-only until its peers have all its data.</summary>
    Inactive,

    Dropped,

    /// <summary>A transition failed; an operator resets it.</summary>
    Error,
}
