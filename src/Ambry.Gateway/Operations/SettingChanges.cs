using Ambry.Gateway.Authorization;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Operations;

/// <summary>
/// Applies the object ownership, public access block and encryption settings that a bucket got while the content of a
/// new version was written. Policies are not evaluated again. Thread safe.
/// </summary>
internal sealed class SettingChanges(EncryptionDocument encryption, BucketAccessCache buckets)
{
    /// <summary>For <see cref="PutObjectRequest.Revise"/>.</summary>
    public Func<BucketRecord, IReadOnlyList<VersionField>, ValueTask<IReadOnlyList<VersionField>>> Follow(
        OperationCall call) => (bucket, fields) => ReviseAsync(call, bucket, fields);

    /// <param name="bucket">The authorized bucket as it is now.</param>
    /// <exception cref="S3Exception">The version must not be stored under the present settings.</exception>
    public async ValueTask<IReadOnlyList<VersionField>> ReviseAsync(
        OperationCall call, BucketRecord bucket, IReadOnlyList<VersionField> fields)
    {
        if (ReferenceEquals(bucket, call.Approved))
        {
            return fields;
        }

        await CheckEncryptionAsync(call, bucket, fields);
        var access = await buckets.FindAsync(bucket, call.Aborted);
        if ((access.Ownership, access.Block) == (call.Access.Ownership, call.Access.Block))
        {
            return fields;
        }

        // An ACL that has just been disabled grants nothing, so it need not fail the write.
        call.Access = access with { Policy = call.Access.Policy, Acl = call.Access.Acl };
        var acl = access.HasAcls ? ObjectAcls.FieldsOf(call).Find(VersionFields.Access) : null;
        return fields.With(VersionFields.Access, acl);
    }

    /// <summary>Stored content cannot change its encryption, but SDKs send it again after a 503.</summary>
    private async ValueTask CheckEncryptionAsync(
        OperationCall call, BucketRecord bucket, IReadOnlyList<VersionField> fields)
    {
        if (await encryption.FindAsync(bucket, call.Aborted) is not { } configuration)
        {
            return;
        }

        bool isOutdated = Envelope.Of(fields) is { } envelope
            ? envelope.Kind == EncryptionKind.Customer && configuration.BlockedType == "SSE-C"
            : configuration.Algorithm is not null;
        if (isOutdated)
        {
            throw new S3Exception(
                S3Errors.ServiceUnavailable, "The bucket's encryption changed during the upload. Send it again.");
        }
    }
}
