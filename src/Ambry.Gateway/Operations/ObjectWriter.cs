using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Payload;

namespace Ambry.Gateway.Operations;

/// <summary>
/// Gives a new version its owner, ACL, lock and encryption. The store adds the bucket's default retention and checks
/// the quotas. Thread safe.
/// </summary>
internal sealed class ObjectWriter(ObjectEncryption encryption, SettingChanges changes, TimeProvider time)
{
    /// <summary>Returns the request for the store. Reads nothing of the body.</summary>
    public async ValueTask<PutObjectRequest> PrepareAsync(
        OperationCall call,
        S3BodyStream body,
        ObjectMetadata metadata,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        WriteConditions conditions)
    {
        var request = new PutObjectRequest(
            call.BucketOwner,
            RequestBody.ToContent(body),
            metadata.Headers,
            metadata.UserMetadata,
            conditions.ToCondition())
        {
            Tags = tags,
            Fields = ObjectAcls.FieldsOf(call).WithLock(call, time),
        };
        return changes.Follow(call, (await encryption.CreateKeyAsync(call)).Encrypt(request));
    }
}
