using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// Maps metadata store and router errors to object errors. Unlisted errors become internal errors, so clients see only
/// explicitly mapped ones.
/// </summary>
internal static class ObjectErrorMap
{
    public static ObjectError From(MetadataError error) => error switch
    {
        MetadataError.None => ObjectError.None,
        MetadataError.NoSuchBucket => ObjectError.NoSuchBucket,
        MetadataError.BucketExists => ObjectError.BucketExists,
        MetadataError.BucketNotEmpty => ObjectError.BucketNotEmpty,
        MetadataError.NoSuchKey => ObjectError.NoSuchKey,
        MetadataError.NoSuchVersion => ObjectError.NoSuchVersion,
        MetadataError.NoSuchUpload => ObjectError.NoSuchUpload,
        MetadataError.InvalidPart => ObjectError.InvalidPart,
        MetadataError.PreconditionFailed => ObjectError.PreconditionFailed,
        MetadataError.BucketQuotaExceeded => ObjectError.BucketQuotaExceeded,
        MetadataError.OwnerQuotaExceeded => ObjectError.OwnerQuotaExceeded,
        MetadataError.Busy or MetadataError.ShareExceeded => ObjectError.Busy,
        MetadataError.TooLarge => ObjectError.TooLarge,
        MetadataError.TooManyBuckets => ObjectError.TooManyBuckets,
        MetadataError.NotUpgraded => ObjectError.NotUpgraded,
        MetadataError.Locked => ObjectError.Locked,
        MetadataError.InvalidBucketState => ObjectError.InvalidBucketState,
        MetadataError.Shared => ObjectError.Conflict,
        MetadataError.Full => ObjectError.InsufficientCapacity,
        MetadataError.Unavailable or MetadataError.NoLeader => ObjectError.Unavailable,
        _ => ObjectError.Internal,
    };

    /// <summary>
    /// A missing blob of an existing key is damage, never "no such key": the key proves that it was stored. TTL update
    /// and undelete errors are not expected here and indicate a bug.
    /// </summary>
    public static ObjectError From(RouterError error) => error switch
    {
        RouterError.None => ObjectError.None,
        RouterError.NotFound => ObjectError.Corrupt,
        RouterError.Unavailable => ObjectError.Unavailable,
        RouterError.InsufficientCapacity => ObjectError.InsufficientCapacity,
        RouterError.Busy => ObjectError.Busy,
        RouterError.Corrupt => ObjectError.Corrupt,
        _ => ObjectError.Internal,
    };

    /// <summary>
    /// Whether a refused commit is known to have had no effect. "Unavailable" may have been applied: its blob is left
    /// for the garbage scan, because a leak can be repaired and a lost object cannot.
    /// </summary>
    public static bool HadNoEffect(this MetadataError error) =>
        error is not (MetadataError.None or MetadataError.Unavailable);
}
