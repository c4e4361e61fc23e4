namespace Ambry.Objects;

/// <summary>
/// Expected outcomes of object operations. An outcome missing from the caller's table is an internal error.
/// </summary>
public enum ObjectError
{
    None,
    NoSuchBucket,
    BucketExists,
    BucketNotEmpty,
    NoSuchKey,

    /// <summary>The key has no such version.</summary>
    NoSuchVersion,

    /// <summary>The version asked for is a delete marker: it can be deleted and nothing else.</summary>
    DeleteMarker,

    /// <summary>The version id is malformed.</summary>
    InvalidVersionId,
    NoSuchUpload,
    InvalidPart,
    PreconditionFailed,

    /// <summary>A setting or a set of tags is beyond its bounds.</summary>
    TooLarge,

    /// <summary>The owner has reached the bucket limit.</summary>
    TooManyBuckets,

    /// <summary>The object has reached the part limit.</summary>
    TooManyParts,

    /// <summary>The client token was already used for a different request.</summary>
    ParametersDiffer,

    /// <summary>Another change won the race repeatedly; the client may retry.</summary>
    Conflict,

    /// <summary>The store is overloaded; the client should slow down.</summary>
    Busy,

    /// <summary>Too few replicas, no leader, or shutting down; the client may retry.</summary>
    Unavailable,

    /// <summary>The disks are full.</summary>
    InsufficientCapacity,

    /// <summary>Stored bytes are damaged on every replica that could be asked.</summary>
    Corrupt,

    /// <summary>A defect: the cause is in the log.</summary>
    Internal,

    /// <summary>A metadata replica is down or runs a release that lacks the feature. Nothing changed.</summary>
    NotUpgraded,

    /// <summary>The write does not fit the bucket's quota.</summary>
    BucketQuotaExceeded,

    /// <summary>The write does not fit the quota of the bucket's owner.</summary>
    OwnerQuotaExceeded,

    /// <summary>A retention or a legal hold protects the version.</summary>
    Locked,

    /// <summary>The change would leave object lock without versioning, or turn it off.</summary>
    InvalidBucketState,
}

/// <summary>A value, or the reason why there is none.</summary>
public readonly record struct Outcome<T>(ObjectError Error, T? Value)
    where T : class
{
    public static implicit operator Outcome<T>(ObjectError error) => new(error, null);

    public static implicit operator Outcome<T>(T value) => new(ObjectError.None, value);
}
