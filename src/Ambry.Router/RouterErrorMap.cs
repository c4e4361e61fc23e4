using System.Diagnostics;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>The only place that maps peer errors to router errors. Pure.</summary>
internal static class RouterErrorMap
{
    /// <summary>The result of an operation with only this response.</summary>
    public static RouterError Of(PeerError error) => error switch
    {
        PeerError.None => RouterError.None,
        PeerError.NotFound or PeerError.Deleted or PeerError.Expired => RouterError.NotFound,
        PeerError.Corrupt => RouterError.Corrupt,
        PeerError.PartitionReadOnly => RouterError.InsufficientCapacity,
        PeerError.PartitionUnknown or PeerError.ReplicaUnavailable or PeerError.DiskUnavailable
            or PeerError.Unreachable or PeerError.NotLevel or PeerError.TemporarilyDisabled => RouterError.Unavailable,
        PeerError.Busy => RouterError.Busy,

        PeerError.BadRequest => RouterError.BadRequest,
        PeerError.AlreadyUpdated or PeerError.TtlUpdateRefused or PeerError.UndeleteRefused => RouterError.NotAllowed,
        PeerError.NotDeleted => RouterError.NotDeleted,

        // Only replication gets this result.
        PeerError.LifeVersionConflict => RouterError.Internal,

        // Ids are random, so a collision means that the id source is broken.
        PeerError.AlreadyExists or PeerError.Internal => RouterError.Internal,
        _ => throw new UnreachableException($"A peer answered the unknown error {error}."),
    };

    /// <summary>
    /// Picks the more informative error when replicas disagree: first a violated limit, which the caller must fix, then
    /// transient errors, then permanent ones.
    /// </summary>
    public static RouterError Combine(RouterError left, RouterError right) => Rank(left) >= Rank(right) ? left : right;

    private static int Rank(RouterError error) => error switch
    {
        RouterError.None => 0,
        RouterError.NotFound => 1,
        RouterError.NotDeleted => 2,
        RouterError.NotAllowed => 3,
        RouterError.Internal => 4,
        RouterError.Corrupt => 5,
        RouterError.InsufficientCapacity => 6,
        RouterError.Busy => 7,
        RouterError.Unavailable => 8,
        RouterError.BadRequest => 9,
        _ => throw new UnreachableException($"There is no rank for {error}."),
    };
}
