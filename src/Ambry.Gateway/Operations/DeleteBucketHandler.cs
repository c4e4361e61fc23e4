using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Scanning;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>DELETE on a bucket, which must have no objects, versions or delete markers.</summary>
internal sealed class DeleteBucketHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.DeleteBucket;

    public async Task HandleAsync(S3Call call)
    {
        bool hasCheck = call.Approved.HasSetting(BucketSettingNames.Scan);
        bool isRoot = call.Permissions.IsRoot(call.Caller);
        if (hasCheck && !isRoot)
        {
            await KeepCheckAsync(call);
        }

        var error = await store.DeleteBucketAsync(call.Bucket, call.Aborted);
        if (error == ObjectError.BucketNotEmpty
            && (await store.FindBucketAsync(call.Bucket, call.Aborted)).Value is { Versioning: not VersioningMode.Off })
        {
            // It may look empty to a client that lists no versions.
            throw new S3Exception(
                S3Errors.BucketNotEmpty,
                "The bucket you tried to delete is not empty. You must delete all versions in the bucket.")
            {
                Extras = [new("BucketName", call.BucketName)],
            };
        }

        error.Require(call);
        if (hasCheck && isRoot)
        {
            (await FormerChecks.ForgetAsync(store, call.BucketName, call.Aborted)).Require(call);
        }

        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
    }

    private async Task KeepCheckAsync(S3Call call)
    {
        // Another site would create the next bucket of this name without the check.
        if (options.Sites?.Place is not null)
        {
            throw new S3Exception(
                S3Errors.AccessDenied, "The bucket has an upload check. An operator must turn that off first.");
        }

        (await FormerChecks.KeepAsync(store, call.Approved, call.Aborted)).Require(call);
    }
}
