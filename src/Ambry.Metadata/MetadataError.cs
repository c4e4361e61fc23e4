namespace Ambry.Metadata;

/// <summary>Expected outcomes of the metadata store.</summary>
public enum MetadataError
{
    None,
    NoSuchBucket,
    BucketExists,
    BucketNotEmpty,
    NoSuchKey,
    NoSuchUpload,

    /// <summary>A part named in a Complete is not there, or was uploaded again meanwhile.</summary>
    InvalidPart,

    /// <summary>The caller's condition does not hold.</summary>
    PreconditionFailed,

    /// <summary>The shard is overloaded; retry later.</summary>
    Busy,

    /// <summary>The disk is full. The change had no effect; retry when there is space.</summary>
    Full,

    /// <summary>
    /// The shard is unavailable: it is opening, stopping, has lost its leader, or its log failed. Whether a change took
    /// effect is not known.
    /// </summary>
    Unavailable,

    /// <summary>The shard has no reachable leader. A change had no effect; retry in a second.</summary>
    NoLeader,

    /// <summary>The key has no such version.</summary>
    NoSuchVersion,

    /// <summary>A setting or a set of tags is beyond its bounds.</summary>
    TooLarge,

    /// <summary>The version's blob has other references, so it cannot be taken over.</summary>
    Shared,

    /// <summary>The owner has reached the bucket limit.</summary>
    TooManyBuckets,

    /// <summary>A metadata replica is down or runs a release that lacks the feature. Nothing changed.</summary>
    NotUpgraded,

    /// <summary>The write does not fit one shard's share of a quota. The store handles this itself.</summary>
    ShareExceeded,

    /// <summary>The write does not fit the bucket's quota.</summary>
    BucketQuotaExceeded,

    /// <summary>The write does not fit the quota of the bucket's owner.</summary>
    OwnerQuotaExceeded,

    /// <summary>A retention or a legal hold protects the version.</summary>
    Locked,

    /// <summary>The change would leave object lock without versioning, or turn it off.</summary>
    InvalidBucketState,
}
