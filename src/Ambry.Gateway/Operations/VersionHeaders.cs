using Ambry.Gateway.Lifecycle;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Names;

namespace Ambry.Gateway.Operations;

/// <summary>Sets the version headers of responses.</summary>
internal static class VersionHeaders
{
    private const string VersionId = "x-amz-version-id";
    private const string DeleteMarker = "x-amz-delete-marker";
    private const string CopySourceVersionId = "x-amz-copy-source-version-id";

    /// <summary>Sets nothing if the bucket never had versioning.</summary>
    public static void Apply(S3Call call, StoredObject version)
    {
        (call.AnsweredVersionId, call.AnsweredDeleteMarker) = (version.VersionId, version.Version.IsDeleteMarker);
        Set(call, VersionId, version.VersionId);
        Set(call, DeleteMarker, version.Version.IsDeleteMarker ? "true" : null);
    }

    /// <summary>For write responses, which omit the null version's id. Only reads report it.</summary>
    public static void ApplyWritten(S3Call call, StoredObject version)
    {
        call.AnsweredVersionId = version.VersionId;
        Set(call, VersionId, version.VersionId == VersionIds.Null ? null : version.VersionId);
        LifecycleHeaders.Apply(call, version);
    }

    /// <summary>For a version that was requested by id and no longer exists.</summary>
    public static void Apply(S3Call call, string versionId) => Set(call, VersionId, versionId);

    public static void ApplySource(S3Call call, string? versionId) =>
        Set(call, CopySourceVersionId, call.AnsweredSourceVersionId = versionId);

    /// <summary>The headers for the delete marker that caused an error, if any.</summary>
    public static IReadOnlyList<KeyValuePair<string, string>> OfError(ObjectError error, StoredObject? marker)
    {
        if (marker is not { Version.IsDeleteMarker: true, VersionId: { } versionId })
        {
            return [];
        }

        var headers = new List<KeyValuePair<string, string>> { new(VersionId, versionId), new(DeleteMarker, "true") };
        if (error == ObjectError.DeleteMarker)
        {
            headers.Add(new("Last-Modified", S3Dates.FormatHttp(marker.Version.LastModified)));
            headers.Add(new("Allow", "DELETE"));
        }

        return headers;
    }

    /// <summary>The error for a malformed version id.</summary>
    public static S3Exception Invalid(string argument, string? value) =>
        new(S3Errors.InvalidArgument, "Invalid version id specified")
        {
            Extras = [new("ArgumentName", argument), new("ArgumentValue", value ?? string.Empty)],
        };

    private static void Set(S3Call call, string name, string? value)
    {
        if (value is not null)
        {
            call.Answer(name, value);
        }
    }
}
