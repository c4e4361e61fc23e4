using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?location: the first request of minio-go and restic.</summary>
internal sealed class GetBucketLocationHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetBucketLocation;

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        var region = options.AllowsRegionDiscovery ? options.Region : bucket.Region;
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new LocationDocument(region));
    }
}
