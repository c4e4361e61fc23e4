using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Conditions;

namespace Ambry.Gateway.Operations;

/// <summary>
/// Rejects a write that would fail before its body is requested. This only saves the transfer: the store checks again,
/// atomically with the change.
/// </summary>
internal static class LookAhead
{
    /// <summary>Throws when the bucket is missing or the condition fails already.</summary>
    public static async ValueTask CheckAsync(IObjectStore store, OperationCall call, WriteConditions conditions)
    {
        if (conditions.IsEmpty)
        {
            (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
            return;
        }

        var found = await store.FindForReadAsync(call.Path, versionId: null, call.Aborted);
        if (found.Error is not (ObjectError.None or ObjectError.NoSuchKey))
        {
            found.Require(call);
        }

        conditions.ToCondition().Preview(found.Value).Require(call);
    }

    public static WriteCondition ToCondition(this WriteConditions conditions) =>
        new(conditions.IfMatch, conditions.IfNoneMatch);
}
