using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Locks;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?object-lock: backup programs probe a bucket with it.</summary>
internal sealed class GetObjectLockConfigurationHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetObjectLockConfiguration;

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var found = BucketLock.Of(bucket) ?? throw new S3Exception(S3Errors.ObjectLockConfigurationNotFoundError)
        {
            Extras = [new("BucketName", call.BucketName)],
        };
        var document = new ObjectLockConfiguration(found.IsCompliance, found.Days, found.Years);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, document);
    }
}
