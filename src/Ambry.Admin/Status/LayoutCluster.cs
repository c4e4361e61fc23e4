using Ambry.Admin.Handlers;
using Ambry.Admin.Observation;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Metadata;
using Ambry.Node.Cluster;
using Ambry.Node.Layout;

namespace Ambry.Admin.Status;

/// <summary>Gives the layout worker the reports that the status collects. Thread safe.</summary>
internal sealed class LayoutCluster(INodeComponents node, ClusterObserver survey) : ILayoutCluster
{
    public ClusterLayout Layout => node.Maps.Live.Current.Layout;

    public bool Leads =>
        node is { SharedMap: not null, MetadataStore.Store: IMetadataAdmin } && node.MetadataStore.Leads(0);

    public IMetadataAdmin Members => (IMetadataAdmin)node.MetadataStore.Store!;

    public Task<ClusterCondition> ReadConditionAsync(CancellationToken token) => survey.ReadConditionAsync(token);

    public async Task<IReadOnlyList<VotingGroup>> ReadGroupsAsync(CancellationToken token) =>
        MetadataReports.Of(await Members.StatusAsync(token)) is var report
        && report.Shards.Count > 0
        && (report.Placement is not null || report.Shards.All(shard => shard.Leader is not null))
            ? ClusterConditions.GroupsOf(report)
            : [];

    public ValueTask<MapAnswer> OfferAsync(ClusterLayout next, long editedFrom, CancellationToken token) =>
        node.SharedMap!.OfferAsync(next.ToJson(), editedFrom, token);
}
