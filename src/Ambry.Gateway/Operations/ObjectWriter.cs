using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Scanning;
using Ambry.Objects;
using Ambry.S3.Conditions;
using Ambry.S3.Payload;

namespace Ambry.Gateway.Operations;

/// <summary>
/// Stores a body as a new version with its owner, ACL, lock and encryption, under the bucket's upload check. The store
/// adds the bucket's default retention and checks the quotas. Thread safe.
/// </summary>
internal sealed class ObjectWriter(
    IObjectStore store, ObjectEncryption encryption, SettingChanges changes, UploadChecks checks, TimeProvider time)
{
    public async ValueTask<StoredObject> PutAsync(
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
            Revise = changes.Follow(call),
        };
        var key = await encryption.CreateKeyAsync(call);
        await using var scan = await checks.BeginAsync(call, request.Content.LengthBytes);
        if (scan is not null)
        {
            request = request with { Content = UploadChecks.Through(scan, request.Content) };
        }

        request = key.Encrypt(request);
        return (await store.PutObjectAsync(call.Path, request, call.Aborted)).Require(call);
    }
}
