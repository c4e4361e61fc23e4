using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?versioning: returns no status for a bucket that never had versioning.</summary>
internal sealed class GetBucketVersioningHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetBucketVersioning;

    public async Task HandleAsync(S3Call call)
    {
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        bool? isEnabled = bucket.Versioning == VersioningMode.Off ? null : bucket.Versioning == VersioningMode.Enabled;
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new VersioningConfiguration(isEnabled));
    }
}
