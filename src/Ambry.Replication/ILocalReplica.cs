using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Store;

namespace Ambry.Replication;

/// <summary>
/// A replica of this node as replication sees it. Every property may change at any time and is read anew for each use.
/// Thread safe.
/// </summary>
public interface ILocalReplica
{
    /// <summary>Its place in the cluster.</summary>
    Replica Place { get; }

    /// <summary>
    /// Null while it is not open. Another object than before when it was opened anew: tokens are then read again.
    /// </summary>
    BlobStore? Store { get; }

    /// <summary>Where it stands in its life as this node decided, which the layout only wishes for.</summary>
    ReplicaState State { get; }

    /// <summary>
    /// Whether it may lack what its peers have, and is catching up: then it decides nothing about what exists.
    /// </summary>
    bool IsBehind => State == ReplicaState.Bootstrap;

    /// <summary>
    /// A peer has, durably, more of this store than the store itself: its disk came back as it was earlier. The peer
    /// has everything that is in it, and the replica is to be made anew.
    /// </summary>
    void OnOutrun(BlobStore store)
    {
    }

    /// <summary>Where its folder is; null while there is none.</summary>
    IDisk? Disk { get; }

    /// <summary>The store's folder on <see cref="Disk"/>.</summary>
    string Folder { get; }
}
