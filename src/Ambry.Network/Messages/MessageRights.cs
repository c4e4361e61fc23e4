using System.Collections.Frozen;
using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Which roles may send which request: the one place that says it. A type without a row may be sent by nobody.
/// Immutable; drawn in docs/operations/peer-authentication.md, "Permissions by role".
/// </summary>
internal static class MessageRights
{
    private const PeerRoles Gateway = PeerRoles.Gateway;
    private const PeerRoles Data = PeerRoles.Data;
    private const PeerRoles Metadata = PeerRoles.Metadata;

    public static readonly FrozenDictionary<MessageType, PeerRoles> Rows = new Dictionary<MessageType, PeerRoles>
    {
        [MessageType.Put] = Gateway,

        // Whoever leads a shard of the mapping deletes the blobs of deleted objects, and reads which ones they list.
        [MessageType.Get] = Gateway | Metadata,
        [MessageType.Delete] = Gateway | Metadata,
        [MessageType.UpdateTtl] = Gateway,
        [MessageType.Undelete] = Gateway,

        // Gateways compare names with blobs.
        [MessageType.ReplicaMetadata] = Gateway | Data,
        [MessageType.FetchBlobs] = Data,
        [MessageType.ClusterMap] = PeerRoles.All,

        // What it asks for is the mapping's affair, which has a table of its own.
        [MessageType.MetadataStore] = PeerRoles.All,
        [MessageType.OpenStream] = Metadata,

        // These come before anybody has a role.
        [MessageType.Hello] = PeerRoles.All,
        [MessageType.Proof] = PeerRoles.All,
    }.ToFrozenDictionary();

    public static bool Allows(PeerRoles sender, MessageType type) =>
        (Rows.GetValueOrDefault(type, PeerRoles.None) & sender) != 0;
}
