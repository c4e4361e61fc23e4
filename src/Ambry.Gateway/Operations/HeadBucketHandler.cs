using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Names;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>HEAD on a bucket: reports whether it exists, and its region, which SDKs look up this way.</summary>
internal sealed class HeadBucketHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.HeadBucket;

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var region = options.AllowsRegionDiscovery ? options.Region : bucket.Region;
        call.Http.Response.Headers["x-amz-bucket-region"] = region;
        call.Http.Response.Headers[BucketName.ArnHeader] = BucketName.ToArn(bucket.Name);
        call.Http.Response.Headers["x-amz-access-point-alias"] = "false";
        call.Http.Response.ContentType = "application/xml";
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
