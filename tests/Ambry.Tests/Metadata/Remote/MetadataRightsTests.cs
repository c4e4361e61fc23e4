using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Remote;

/// <summary>Every kind of request to the mapping with every role.</summary>
public sealed class MetadataRightsTests
{
    private const PeerRoles Gateway = PeerRoles.Gateway;
    private const PeerRoles Data = PeerRoles.Data;
    private const PeerRoles Metadata = PeerRoles.Metadata;

    [Fact]
    public void Every_kind_has_a_row() =>
        MetadataRights.Rows.Keys.Order().ShouldBe(Enum.GetValues<MetadataRequestKind>().Order());

    [Theory]
    [InlineData(MetadataRequestKind.AddMember)]
    [InlineData(MetadataRequestKind.RemoveMember)]
    public void Members_are_changed_by_members_alone(object kind) =>
        ShouldBeFor(Metadata, new MemberRequest((MetadataRequestKind)kind, 0, new DataNodeId("a", 1)));

    [Fact]
    public void Elections_and_whole_shards_are_for_members_alone()
    {
        ShouldBeFor(Metadata, new GiveLeadershipRequest(0, null));
        ShouldBeFor(Metadata, new SnapshotRequest(new byte[] { 1 }));
        ShouldBeFor(Metadata, new PromotionRequest(0, 1, 1, 1, []));
        ShouldBeFor(Metadata, new LogRequest(0, 1));
    }

    [Fact]
    public void Whoever_belongs_may_ask_who_leads_and_what_is_new()
    {
        ShouldBeFor(PeerRoles.All, new PingRequest());
        ShouldBeFor(PeerRoles.All, new StatusRequest());
        ShouldBeFor(PeerRoles.All, new WatchRequest(MetadataRequestKind.Watch, 0, 0));
        ShouldBeFor(PeerRoles.All, new WatchRequest(MetadataRequestKind.WatchThrough, 0, 0));
    }

    [Fact]
    public void Gateways_change_names_and_keys_and_data_nodes_the_map()
    {
        ShouldBeFor(Gateway | Metadata, Submit(new ReleaseReferenceCommand(default, Guid.Empty)));
        ShouldBeFor(Gateway | Metadata, Submit(new PutSettingCommand("credential/A", new byte[1], null)));
        ShouldBeFor(Data | Metadata, Submit(new PutSettingCommand(ISystemSettings.ClusterMap, new byte[1], null)));
        ShouldBeFor(Data | Metadata, Submit(new DeleteSettingCommand(ISystemSettings.ClusterMap, null)));
    }

    [Fact]
    public void Data_nodes_read_the_map_and_buckets_and_neither_names_nor_keys()
    {
        byte[] buckets = StateKeys.Table(StateKeys.BucketTable);
        byte[] behind = StateKeys.Table(StateKeys.BucketTable + 1);
        ShouldBeFor(PeerRoles.All, Read(0, new GetQuery(null, StateKeys.Setting(ISystemSettings.ClusterMap))));
        ShouldBeFor(PeerRoles.All, Read(0, new ScanQuery(null, buckets, behind, 10)));
        ShouldBeFor(PeerRoles.All, Read(1, new GetQuery(null, StateKeys.NextBucket)));

        ShouldBeFor(Gateway | Metadata, Read(0, new GetQuery(null, StateKeys.Setting("credential/A"))));
        ShouldBeFor(Gateway | Metadata, Read(0, new ScanQuery(null, buckets, StateKeys.Table(0xFF), 10)));
        ShouldBeFor(Gateway | Metadata, Read(0, new ScanQuery(null, buckets, default, 10)));
        ShouldBeFor(Gateway | Metadata, Read(0, new ScanQuery(null, StateKeys.Setting("c"), default, 10)));
        ShouldBeFor(Gateway | Metadata, Read(1, new ScanQuery(null, buckets, behind, 10)));
    }

    private static SubmitRequest Submit(Command command) => new(0, true, CommandCodec.Encode(command));

    private static ReadRequest Read(int shard, ShardQuery query) => new(shard, true, query);

    private static void ShouldBeFor(PeerRoles roles, MetadataRequest request)
    {
        foreach (PeerRoles role in (PeerRoles[])[Gateway, Data, Metadata])
        {
            MetadataRights.Allows(role, MetadataRequestCodec.Encode(request))
                .ShouldBe(roles.HasFlag(role), $"{request} as {role}");
        }
    }
}
