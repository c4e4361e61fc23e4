namespace Ambry.Router;

/// <summary>The result of a router operation.</summary>
public enum RouterError
{
    None,

    /// <summary>Enough replicas report the blob as absent, deleted or expired.</summary>
    NotFound,

    /// <summary>Too few replicas responded for a result; try again.</summary>
    Unavailable,

    /// <summary>No partition takes new blobs, or the disks are full.</summary>
    InsufficientCapacity,

    /// <summary>The byte budget is spent; try again later.</summary>
    Busy,

    /// <summary>Every copy that could be read fails its checksum.</summary>
    Corrupt,

    /// <summary>The arguments break a limit.</summary>
    BadRequest,

    /// <summary>
    /// The blob's state forbids the change: it expires too soon for a TTL update, or its retention has passed.
    /// </summary>
    NotAllowed,

    /// <summary>Only a deleted blob can be undeleted.</summary>
    NotDeleted,

    /// <summary>A bug; the cause is in the log.</summary>
    Internal,
}
