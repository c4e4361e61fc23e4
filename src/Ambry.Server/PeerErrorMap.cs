using System.Diagnostics;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Server;

/// <summary>The only place that maps store errors to peer errors. Pure.</summary>
internal static class PeerErrorMap
{
    public static PeerError Of(StoreError error) => error switch
    {
        StoreError.None => PeerError.None,
        StoreError.NotFound => PeerError.NotFound,
        StoreError.Deleted => PeerError.Deleted,
        StoreError.Expired => PeerError.Expired,
        StoreError.AlreadyExists => PeerError.AlreadyExists,
        StoreError.Corrupt => PeerError.Corrupt,

        // Full is not a fault of the disk: reads go on, and other partitions may have room.
        StoreError.ReadOnly or StoreError.Full => PeerError.PartitionReadOnly,
        StoreError.Unavailable => PeerError.ReplicaUnavailable,

        // The caller can try another replica or retry later. Disk monitoring decides whether the disk has failed.
        StoreError.Unreadable => PeerError.TemporarilyDisabled,
        StoreError.TooLarge or StoreError.BadRequest => PeerError.BadRequest,
        StoreError.AlreadyUpdated => PeerError.AlreadyUpdated,
        StoreError.TtlUpdateRefused => PeerError.TtlUpdateRefused,
        StoreError.NotDeleted => PeerError.NotDeleted,
        StoreError.UndeleteRefused => PeerError.UndeleteRefused,
        StoreError.LifeVersionConflict => PeerError.LifeVersionConflict,
        _ => throw new UnreachableException($"A store answered the unknown error {error}."),
    };
}
