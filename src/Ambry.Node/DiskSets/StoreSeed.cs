using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Node.DiskSets;

/// <summary>Everything that empty folders need to become disks of a store. Immutable.</summary>
/// <param name="Members">The metadata replicas of the whole store.</param>
/// <param name="Shards">The shard count of the metadata store.</param>
/// <param name="KeyRing">The text of the key ring; null when the configuration supplies the ring.</param>
/// <param name="ClusterSecret">The text of the cluster secret; null for a store on one machine.</param>
internal sealed record StoreSeed(
    Guid StoreId,
    ClusterLayout Layout,
    IReadOnlyList<DataNodeId> Members,
    int Shards,
    string? KeyRing,
    string? ClusterSecret)
{
    /// <summary>Whether the store may have data. Its members then only join, and never form a new group.</summary>
    public bool Exists { get; init; }

    /// <inheritdoc cref="SetRoster.Epoch"/>
    public long Epoch { get; init; }

    /// <summary>The highest generation of another machine's disk that the seed's source knows.</summary>
    public int Generation { get; init; }

    /// <summary>The text of the file that makes the store a fork; mostly null.</summary>
    public string? Fork { get; init; }

    /// <summary>The nodes of other machines whose folders did not lie on the root file system.</summary>
    public IReadOnlyList<string> OffRoot { get; init; } = [];

    /// <summary>A record would print its secrets.</summary>
    public override string ToString() => $"{nameof(StoreSeed)} {StoreId}";
}
