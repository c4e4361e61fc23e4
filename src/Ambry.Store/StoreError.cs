namespace Ambry.Store;

/// <summary>
/// The expected outcomes of a store operation. The causes of failures are logged and shown in
/// <see cref="BlobStore.Status"/>.
/// </summary>
public enum StoreError : byte
{
    None = 0,
    NotFound = 1,
    Deleted = 2,
    Expired = 3,

    /// <summary>The id exists with different bytes. Putting the same bytes again returns <see cref="None"/>.</summary>
    AlreadyExists = 4,

    /// <summary>Stored bytes fail their checksum.</summary>
    Corrupt = 5,

    /// <summary>The store is sealed. It refuses clients' new blobs but accepts deletes and replicated blobs.</summary>
    ReadOnly = 6,

    /// <summary>The partition or its disk is full. Reads continue.</summary>
    Full = 7,

    /// <summary>The store is quarantined, failed or closed.</summary>
    Unavailable = 8,

    /// <summary>Content or user metadata over its limit.</summary>
    TooLarge = 9,

    /// <summary>The request contradicts itself, or is meant for another partition.</summary>
    BadRequest = 10,

    /// <summary>A replicated change has a lower life version than the local blob.</summary>
    LifeVersionConflict = 11,

    /// <summary>The blob already has the requested expiry or a later one; nothing was written.</summary>
    AlreadyUpdated = 12,

    /// <summary>The blob expires too soon for an update, or the update would shorten its lifetime.</summary>
    TtlUpdateRefused = 13,

    /// <summary>Only a deleted blob can be undeleted.</summary>
    NotDeleted = 14,

    /// <summary>The deleted blob's retention has expired.</summary>
    UndeleteRefused = 15,

    /// <summary>The device failed to read the bytes. They may be intact, and the next read may succeed.</summary>
    Unreadable = 16,
}
