using System.Collections.Frozen;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// The only definition of which roles may send which request. A type without a row is denied to all. Immutable;
/// documented in docs/operations/peer-authentication.md, "Permissions by role".
/// </summary>
internal static class MessageRights
{
    private const PeerRoles Gateway = PeerRoles.Gateway;
    private const PeerRoles Data = PeerRoles.Data;
    private const PeerRoles Metadata = PeerRoles.Metadata;

    public static readonly FrozenDictionary<MessageType, PeerRoles> Rows = new Dictionary<MessageType, PeerRoles>
    {
        // Metadata replicas store their backups as blobs.
        [MessageType.Put] = Gateway | Metadata,

        // A metadata shard's leader deletes the blobs of deleted objects, and reads their part lists.
        [MessageType.Get] = Gateway | Metadata,
        [MessageType.PutFragment] = Gateway | Metadata,

        // Data nodes rebuild their fragments from those of their peers.
        [MessageType.GetFragment] = PeerRoles.All,
        [MessageType.Delete] = Gateway | Metadata,
        [MessageType.UpdateTtl] = Gateway,
        [MessageType.Undelete] = Gateway,
        [MessageType.DeleteLife] = Gateway | Metadata,
        [MessageType.UndeleteLife] = Gateway,
        [MessageType.DeleteIf] = Gateway | Metadata,
        [MessageType.UndeleteIf] = Gateway,

        // Gateways compare keys with blobs, and metadata replicas search for their backups.
        [MessageType.ReplicaMetadata] = PeerRoles.All,
        [MessageType.FetchBlobs] = Data,
        [MessageType.FetchFragments] = Data,
        [MessageType.ClusterMap] = PeerRoles.All,
        [MessageType.ChangedPartitions] = Data,

        // Any process shows the status of the cluster. A report holds no objects and no secrets.
        [MessageType.Report] = PeerRoles.All,

        // An audit shows blob ids, as replica metadata does, and no content.
        [MessageType.Audit] = PeerRoles.All,

        // The metadata store authorizes these requests with its own table.
        [MessageType.MetadataStore] = PeerRoles.All,
        [MessageType.OpenStream] = Metadata,

        // These are sent before the peer has a role.
        [MessageType.Hello] = PeerRoles.All,
        [MessageType.Proof] = PeerRoles.All,
    }.ToFrozenDictionary();

    public static bool Allows(PeerRoles sender, MessageType type) =>
        (Rows.GetValueOrDefault(type, PeerRoles.None) & sender) != 0;
}
