namespace Ambry.Protocol;

/// <summary>
/// A replica's result code, from its store to the router. The values up to <see cref="TemporarilyDisabled"/> travel on
/// the wire and never change. The later ones stay inside a node; see <see cref="PeerErrors.ToWire"/>.
/// </summary>
public enum PeerError : byte
{
    None = 0,
    NotFound = 1,
    Deleted = 2,
    Expired = 3,

    /// <summary>The id is taken by other bytes. The same bytes again are <see cref="None"/>.</summary>
    AlreadyExists = 4,

    /// <summary>The stored bytes fail their checksum.</summary>
    Corrupt = 5,

    /// <summary>This node holds no replica of the partition.</summary>
    PartitionUnknown = 6,

    /// <summary>The partition is sealed: it takes deletes and replicated blobs, but no new blobs.</summary>
    PartitionReadOnly = 7,

    /// <summary>The replica is not started, quarantined, or stopping.</summary>
    ReplicaUnavailable = 8,

    /// <summary>The disk failed or is full.</summary>
    DiskUnavailable = 9,

    /// <summary>The peer is overloaded; try another, or retry later.</summary>
    Busy = 10,

    /// <summary>The peer did not answer in time, or the connection broke. The outcome is unknown.</summary>
    Unreachable = 11,

    /// <summary>The request breaks a limit or a rule of the protocol.</summary>
    BadRequest = 12,

    /// <summary>A defect: the cause is in the peer's log.</summary>
    Internal = 13,

    /// <summary>The blob's TTL is already at least as long as requested.</summary>
    AlreadyUpdated = 14,

    /// <summary>The blob is too close to expiry, or the update would shorten its TTL.</summary>
    TtlUpdateRefused = 15,

    /// <summary>Only a deleted blob can be undeleted.</summary>
    NotDeleted = 16,

    /// <summary>The deleted blob is past its retention period.</summary>
    UndeleteRefused = 17,

    /// <summary>A replicated change has an older life version than the local blob.</summary>
    LifeVersionConflict = 18,

    /// <summary>This replica has no live blob, but is not in sync yet and cannot vote "not found".</summary>
    NotLevel = 19,

    /// <summary>
    /// The operator disabled this kind of request for the partition, the replica is leaving, or the device did not read
    /// the blob.
    /// </summary>
    TemporarilyDisabled = 20,

    /// <summary>The partition or its disk is full. Reads continue.</summary>
    Full,

    /// <summary>Content or user metadata is over its limit.</summary>
    TooLarge,

    /// <summary>The device failed to read the bytes. They may be intact, and the next read may succeed.</summary>
    Unreadable,
}
