using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;

namespace Ambry.Gateway;

/// <summary>
/// Maps object store outcomes to S3 errors. Unlisted outcomes become internal errors, so no internal detail leaks by
/// default.
/// </summary>
internal static class ObjectErrorMap
{
    public static S3Error ToS3Error(ObjectError error) => error switch
    {
        ObjectError.NoSuchBucket => S3Errors.NoSuchBucket,
        ObjectError.BucketExists => S3Errors.BucketAlreadyOwnedByYou,
        ObjectError.BucketNotEmpty => S3Errors.BucketNotEmpty,
        ObjectError.NoSuchKey => S3Errors.NoSuchKey,
        ObjectError.NoSuchVersion => S3Errors.NoSuchVersion,
        ObjectError.DeleteMarker => S3Errors.MethodNotAllowed,
        ObjectError.InvalidVersionId => S3Errors.InvalidArgument,
        ObjectError.NoSuchUpload => S3Errors.NoSuchUpload,
        ObjectError.InvalidPart => S3Errors.InvalidPart,
        ObjectError.TooLarge => S3Errors.EntityTooLarge,
        ObjectError.TooManyBuckets => S3Errors.TooManyBuckets,
        ObjectError.PreconditionFailed => S3Errors.PreconditionFailed,
        ObjectError.TooManyParts => S3Errors.TooManyParts,
        ObjectError.ParametersDiffer => S3Errors.IdempotencyParameterMismatch,
        ObjectError.Conflict => S3Errors.ConditionalRequestConflict,
        ObjectError.BucketQuotaExceeded or ObjectError.OwnerQuotaExceeded => S3Errors.QuotaExceeded,
        ObjectError.Locked => S3Errors.AccessDenied,
        ObjectError.InvalidBucketState => S3Errors.InvalidBucketState,
        ObjectError.Busy => S3Errors.SlowDown,
        ObjectError.Unavailable or ObjectError.NotUpgraded => S3Errors.ServiceUnavailable,
        ObjectError.InsufficientCapacity => S3Errors.ServiceUnavailable,
        ObjectError.None or ObjectError.Corrupt or ObjectError.Internal => S3Errors.InternalError,
        _ => S3Errors.InternalError,
    };

    public static string MessageOf(ObjectError error) => error switch
    {
        ObjectError.NotUpgraded =>
            "The first use of this feature needs every metadata replica to be up and to run a release that has it.",
        ObjectError.OwnerQuotaExceeded =>
            "The write would exceed the quota of the bucket's owner. Delete objects, versions or unfinished uploads.",
        ObjectError.InsufficientCapacity => "The store is full. Delete objects or add disk space.",
        ObjectError.Locked => "Access Denied because object protected by object lock.",
        ObjectError.InvalidBucketState => "Object Lock needs versioning to be enabled on the bucket, and to stay so.",
        _ => ToS3Error(error).Message,
    };

    /// <summary>
    /// Returns the outcome's value, or throws its error with extras that name the requested resource.
    /// </summary>
    public static T Require<T>(this Outcome<T> outcome, OperationCall call)
        where T : class
    {
        if (outcome.Error != ObjectError.None)
        {
            throw ToException(outcome.Error, call, outcome.Value as StoredObject);
        }

        return outcome.Value ?? throw new InvalidOperationException("An outcome has neither an error nor a value.");
    }

    /// <summary>For sub-resources that a delete marker refuses with 405, also as the newest version.</summary>
    public static StoredObject RequireNoMarker(this Outcome<StoredObject> found, OperationCall call) =>
        found is { Error: ObjectError.NoSuchKey, Value: { Version.IsDeleteMarker: true } marker }
            ? throw ToException(ObjectError.DeleteMarker, call, marker)
            : found.Require(call);

    public static void Require(this ObjectError error, OperationCall call)
    {
        if (error != ObjectError.None)
        {
            throw ToException(error, call);
        }
    }

    /// <param name="marker">The delete marker found instead of the requested object.</param>
    public static Exception ToException(ObjectError error, OperationCall call, StoredObject? marker = null)
    {
        if (error == ObjectError.InvalidVersionId)
        {
            return VersionHeaders.Invalid("versionId", call.VersionId);
        }

        var shown = ToS3Error(error);
        return shown == S3Errors.InternalError
            ? new ObjectFailureException(error)
            : new S3Exception(shown, MessageOf(error))
            {
                Extras = Extras(error, call),
                Headers = VersionHeaders.OfError(error, marker),
            };
    }

    private static KeyValuePair<string, string>[] Extras(ObjectError error, OperationCall call) => error switch
    {
        ObjectError.NoSuchBucket or ObjectError.BucketExists or ObjectError.BucketNotEmpty =>
            [new("BucketName", call.BucketName)],
        ObjectError.NoSuchVersion =>
            [new("Key", call.Target.KeyText), new("VersionId", call.VersionId ?? string.Empty)],
        ObjectError.DeleteMarker => [new("Method", call.Request.Method), new("ResourceType", "DeleteMarker")],
        ObjectError.NoSuchKey => [new("Key", call.Target.KeyText)],
        ObjectError.NoSuchUpload => [new("UploadId", call.Target.Query["uploadId"] ?? string.Empty)],
        ObjectError.PreconditionFailed => [new("Condition", FailedCondition(call))],
        _ => [],
    };

    private static string FailedCondition(OperationCall call) =>
        call.Header("If-Match") is not null ? "If-Match"
            : call.Header("If-None-Match") is not null ? "If-None-Match"
            : "x-amz-if-match-*";
}
