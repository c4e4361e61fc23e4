using System.Collections.Frozen;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// Which roles may ask a member for what: the one place that says it. A kind without a row may be asked for by nobody.
/// Pure; drawn in docs/operations/peer-authentication.md, "Permissions by role".
/// </summary>
internal static class MetadataRights
{
    private const PeerRoles Metadata = PeerRoles.Metadata;

    public static readonly FrozenDictionary<MetadataRequestKind, PeerRoles> Rows =
        new Dictionary<MetadataRequestKind, PeerRoles>
        {
            [MetadataRequestKind.Ping] = PeerRoles.All,
            [MetadataRequestKind.Status] = PeerRoles.All,
            [MetadataRequestKind.Submit] = PeerRoles.All,
            [MetadataRequestKind.Read] = PeerRoles.All,
            [MetadataRequestKind.Watch] = PeerRoles.All,
            [MetadataRequestKind.WatchThrough] = PeerRoles.All,
            [MetadataRequestKind.Level] = PeerRoles.All,
            [MetadataRequestKind.AddMember] = Metadata,
            [MetadataRequestKind.RemoveMember] = Metadata,
            [MetadataRequestKind.GiveLeadership] = Metadata,
            [MetadataRequestKind.Snapshot] = Metadata,
            [MetadataRequestKind.Promote] = Metadata,
        }.ToFrozenDictionary();

    /// <summary>Whether the roles permit the request; one that does not decode is refused by whoever answers.</summary>
    public static bool Allows(PeerRoles caller, ReadOnlyMemory<byte> request) =>
        caller.HasFlag(Metadata)
        || MetadataRequestCodec.TryDecode(request) is not { } decoded
        || Allows(caller, decoded);

    public static bool Allows(PeerRoles caller, MetadataRequest request) =>
        (Rows.GetValueOrDefault(request.Kind, PeerRoles.None) & caller) != 0
        && (caller.HasFlag(Metadata) || request switch
        {
            SubmitRequest submit => AllowsChange(caller, submit),
            ReadRequest read => caller.HasFlag(PeerRoles.Gateway) || IsOfNodes(read),
            _ => true,
        });

    /// <summary>Gateways change names, and no map; data nodes pass a map on, and change no names.</summary>
    private static bool AllowsChange(PeerRoles caller, SubmitRequest request)
    {
        // One that is not known here is refused by the leader, unless that is newer: then it is about names.
        CommandCodec.TryDecode(request.Command.Span, out Command? command);
        bool isMap = command is PutSettingCommand { Name: ISystemSettings.ClusterMap }
            or DeleteSettingCommand { Name: ISystemSettings.ClusterMap };
        return (caller & (isMap ? PeerRoles.Data : PeerRoles.Gateway)) != 0;
    }

    /// <summary>
    /// What a data node follows: whether shards answer, the cluster map, and the buckets' records, which come with it.
    /// No access keys, no names.
    /// </summary>
    private static bool IsOfNodes(ReadRequest request) => request.Query switch
    {
        GetQuery get when get.Key.Span.SequenceEqual(StateKeys.NextBucket) => true,
        _ when request.Shard != 0 => false,
        GetQuery get => get.Key.Span.SequenceEqual(StateKeys.Setting(ISystemSettings.ClusterMap))
            || get.Key.Span is [StateKeys.BucketTable, ..],
        ScanQuery scan => scan.From.Span is [StateKeys.BucketTable, ..]
            && scan.To.Span.SequenceCompareTo(StateKeys.Table(StateKeys.BucketTable + 1)) <= 0
            && !scan.To.IsEmpty,
        _ => false,
    };
}
