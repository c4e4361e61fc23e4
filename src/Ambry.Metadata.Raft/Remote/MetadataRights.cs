using System.Collections.Frozen;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Placement;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Remote;

/// <summary>
/// The single definition of which roles may send which metadata requests. Unlisted kinds are denied. Pure; see
/// docs/operations/peer-authentication.md, "Permissions by role".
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
            [MetadataRequestKind.Snapshot] = Metadata | PeerRoles.Gateway,
            [MetadataRequestKind.Promote] = Metadata,
            [MetadataRequestKind.Log] = Metadata,
            [MetadataRequestKind.RemoveIf] = Metadata,
            [MetadataRequestKind.ConfirmMembers] = Metadata,
            [MetadataRequestKind.Size] = Metadata,
            [MetadataRequestKind.Introduce] = Metadata,
            [MetadataRequestKind.Freeze] = Metadata,
        }.ToFrozenDictionary();

    /// <summary>Whether the roles permit the request. The handler rejects requests that do not decode.</summary>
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

            // A gateway makes cuts for backups. It may read and change every key anyway.
            SnapshotRequest snapshot => SnapshotPageCodec.DecodeRequest(snapshot.Body.Span)
                is HoldShard or ResumeShard or ReadSnapshot or CloseSnapshot,
            _ => true,
        });

    /// <summary>
    /// Gateways may change keys but not the cluster map; data nodes may publish the map but not change keys.
    /// </summary>
    private static bool AllowsChange(PeerRoles caller, SubmitRequest request)
    {
        // The leader rejects an unknown command unless it is newer; the command then concerns keys.
        CommandCodec.TryDecode(request.Command.Span, out Command? command);
        bool isMap = command is PutSettingCommand { Name: ISystemSettings.ClusterMap }
            or DeleteSettingCommand { Name: ISystemSettings.ClusterMap };
        bool isPlacement = command is PutSettingCommand { Name: ShardPlacement.SettingName }
            or DeleteSettingCommand { Name: ShardPlacement.SettingName };
        return !isPlacement && (caller & (isMap ? PeerRoles.Data : PeerRoles.Gateway)) != 0;
    }

    /// <summary>
    /// Data nodes may read shard liveness, the cluster map, and the bucket records that come with it, but no access
    /// keys or object keys.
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
