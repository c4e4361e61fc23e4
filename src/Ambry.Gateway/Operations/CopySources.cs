using System.Text;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Operations;

/// <summary>Looks up an authorized copy source and checks the client's conditions.</summary>
internal static class CopySources
{
    /// <summary>AWS's maximum part size. CopyObject has no limit, because it moves no data.</summary>
    public const long PartBytesMax = 5L * 1024 * 1024 * 1024;

    /// <summary>Finds the source. A not-found error names the source, not the target.</summary>
    public static async ValueTask<StoredObject> FindAsync(IObjectStore store, S3Call call, NamedSource source)
    {
        var found = await store.FindObjectAsync(source.Path, source.VersionId, call.Aborted);
        if (found.Error == ObjectError.None)
        {
            ObjectPermissions.RequireSource(call, found.Value!.Version);
        }

        var key = new KeyValuePair<string, string>("Key", Encoding.UTF8.GetString(source.Path.Key.Span));
        return found.Error switch
        {
            ObjectError.NoSuchBucket =>
                throw new S3Exception(S3Errors.NoSuchBucket) { Extras = [new("BucketName", source.Path.Bucket.Name)] },
            ObjectError.NoSuchKey => throw new S3Exception(S3Errors.NoSuchKey) { Extras = [key] },
            ObjectError.NoSuchVersion =>
                throw new S3Exception(S3Errors.NoSuchVersion)
                {
                    Extras = [key, new("VersionId", source.VersionId ?? string.Empty)],
                },
            ObjectError.InvalidVersionId => throw VersionHeaders.Invalid(CopySource.HeaderName, source.VersionId),
            ObjectError.DeleteMarker =>
                throw new S3Exception(
                    S3Errors.InvalidRequest,
                    "The source of a copy request may not specifically refer to a delete marker by version id."),
            _ => found.Require(call),
        };
    }

    public static void CheckConditions(S3Call call, StoredObject source)
    {
        var failed = ReadConditions.FindFailedOfCopySource(
            call.Request.Headers, source.Version.ETag, source.Version.LastModified);
        if (failed is not null)
        {
            throw new S3Exception(S3Errors.PreconditionFailed) { Extras = [new("Condition", failed)] };
        }
    }

    /// <summary>Whether an object is copied onto itself; copying an older version does not count.</summary>
    public static bool IsSame(NamedSource source, ObjectPath target) =>
        source.VersionId is null
        && source.Path.Bucket == target.Bucket
        && source.Path.Key.Span.SequenceEqual(target.Key.Span);
}

/// <summary>The source of a copy as the client names it.</summary>
/// <param name="VersionId">Null for the current version.</param>
internal sealed record NamedSource(ObjectPath Path, string? VersionId)
{
    public AccessTarget Target { get; init; }
}
