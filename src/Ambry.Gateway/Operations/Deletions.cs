using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Locks;

namespace Ambry.Gateway.Operations;

/// <summary>Code shared by single and bulk deletes.</summary>
internal static class Deletions
{
    /// <summary>Whether the object was absent. As at AWS, only a condition on the ETag requires it to exist.</summary>
    public static bool WasAbsent(this Outcome<StoredObject> deleted, WriteCondition condition) =>
        deleted.Error is ObjectError.NoSuchKey or ObjectError.NoSuchVersion && condition.IfMatch is null;

    /// <summary>The caller must be authorized for all permissions of the operation, which include the bypass.</summary>
    public static DeleteObjectRequest RequestOf(S3Call call, string? versionId, WriteCondition condition) =>
        new(call.BucketOwner, versionId, condition)
        {
            BypassesGovernance = LockValues.WantsBypass(call.Request.Headers),
        };
}
