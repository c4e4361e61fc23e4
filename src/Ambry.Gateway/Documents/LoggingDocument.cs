using Ambry.Access.Acls;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Acls;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Documents;

/// <summary>
/// The target of the server access log. The right to write there is checked at each delivery and not here, because
/// Terraform sets a target's policy and a source's logging in any order.
/// </summary>
internal sealed class LoggingDocument(IBucketStore store, BucketAccessCache buckets)
    : BucketDocument(store, "logging", BucketSettingNames.Logging, absence: null)
{
    protected override async ValueTask<ReadOnlyMemory<byte>?> AcceptAsync(OperationCall call, ReadOnlyMemory<byte> body)
    {
        var status = BucketLoggingStatus.Parse(body);
        if (status.Target is not { } target)
        {
            return null;
        }

        var bucket = await RequireTargetAsync(call, target.Bucket);
        if (target.Grants.Count > 0 && !(await buckets.FindAsync(bucket, call.Aborted)).HasAcls)
        {
            throw new S3Exception(S3Errors.InvalidArgument, "TargetGrants need a target bucket with ACLs enabled.");
        }

        foreach (var grant in target.Grants)
        {
            if (grant.Grantee == AclGrantee.Account && call.Owners.Find(grant.Account) is null)
            {
                throw AclNames.UnknownAccount(grant.Account);
            }
        }

        return ToBytes(status);
    }

    protected override ReadOnlyMemory<byte> Show(
        OperationCall call, BucketRecord bucket, ReadOnlyMemory<byte>? stored) =>
        stored ?? ToBytes(new EmptyDocument(BucketLoggingStatus.Root, []));

    private async ValueTask<BucketRecord> RequireTargetAsync(OperationCall call, string name)
    {
        var found = await Store.FindBucketAsync(name, call.Aborted);
        var bucket = found.Error == ObjectError.NoSuchBucket ? throw Invalid("does not exist") : found.Require(call);
        return bucket.Owner != call.BucketOwner ? throw Invalid("must have the same owner as the logged bucket")
            : BucketLock.Of(bucket) is not null ? throw Invalid("must not have object lock")
            : bucket;

        S3Exception Invalid(string reason) =>
            new(S3Errors.InvalidTargetBucketForLogging, $"The target bucket for logging {reason}.")
            {
                Extras = [new("TargetBucket", name)],
            };
    }
}
