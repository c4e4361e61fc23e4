using Ambry.Gateway.Lifecycle;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?lifecycle: replaces all lifecycle rules of the bucket.</summary>
internal sealed class PutBucketLifecycleConfigurationHandler(IObjectStore store) : IOperationHandler
{
    /// <summary>Leaves room for indentation, which is not stored.</summary>
    private const int BodyBytesMax = 2 * BucketSettings.MaxValueBytes;

    public S3OperationKind Kind => S3OperationKind.PutBucketLifecycleConfiguration;

    public async Task HandleAsync(S3Call call)
    {
        var body = await BucketDocuments.ReadAsync(store, call, BucketDocuments.WithDigest, BodyBytesMax);
        var document = LifecycleDocument.Parse(
            body, call.Header(LifecycleDocument.MinimumSizeHeader), call.Ids.RequestId);
        var stored = document.ToStored();
        if (stored.Length > BucketSettings.MaxValueBytes)
        {
            throw new S3Exception(S3Errors.InvalidRequest, "A bucket's lifecycle rules may take at most 256 KiB.");
        }

        (await store.RequireUpgradeAsync(call.Aborted)).Require(call);
        (await store.SetBucketSettingAsync(call.Bucket, BucketSettingNames.Lifecycle, stored, call.Aborted))
            .Require(call);
        call.Http.Response.Headers[LifecycleDocument.MinimumSizeHeader] = document.MinimumSize;
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
