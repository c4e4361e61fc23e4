using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata;
using Ambry.Node.Cluster;

namespace Ambry.Node.Layout;

/// <summary>The cluster as <see cref="LayoutWorker"/> reads and changes it. Thread safe.</summary>
internal interface ILayoutCluster
{
    ClusterLayout Layout { get; }

    /// <summary>Whether this process leads the system shard and can edit the map, as the calls require.</summary>
    bool Leads { get; }

    IMetadataAdmin Members { get; }

    Task<ClusterCondition> ReadConditionAsync(CancellationToken token);

    /// <summary>Returns no group while a shard has no leader, because its members are not known then.</summary>
    Task<IReadOnlyList<VotingGroup>> ReadGroupsAsync(CancellationToken token);

    ValueTask<MapAnswer> OfferAsync(ClusterLayout next, long editedFrom, CancellationToken token);
}
