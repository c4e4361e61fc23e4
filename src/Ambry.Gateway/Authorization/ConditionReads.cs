using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using static Ambry.S3.Operations.S3OperationKind;

namespace Ambry.Gateway.Authorization;

/// <summary>
/// Finds the conditions of a write or delete that test an object's ETag, size or time. Their result confirms a guess,
/// so they need the right to read the object. A condition on mere existence does not.
/// </summary>
internal static class ConditionReads
{
    public static string ActionFor(string? versionId) => versionId is null ? "s3:GetObject" : "s3:GetObjectVersion";

    public static bool AreIn(OperationCall call) => call.Operation.Kind switch
    {
        PutObject or PostObject or CopyObject or CreateMultipartUpload or CompleteMultipartUpload =>
            IsTag(call.Header("If-Match")),
        DeleteObject => IsTag(call.Header("If-Match"))
            || (call.Header("x-amz-if-match-size") ?? call.Header("x-amz-if-match-last-modified-time")) is not null,
        RenameObject => IsTag(call.Header("If-Match")) || IsTag(call.Header("If-None-Match"))
            || (call.Header("If-Modified-Since") ?? call.Header("If-Unmodified-Since")) is not null,
        _ => false,
    };

    public static bool AreIn(WriteCondition condition) =>
        IsTag(condition.IfMatch) || condition.IfLastModified is not null || condition.IfSizeBytes is not null;

    public static bool IsTag(string? value) => value is not null && value.Trim().Trim('"') != "*";
}
