using Ambry.Gateway.Authorization;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Tags;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?tagging on an object. Unlike a bucket, an untagged object returns an empty set.</summary>
internal sealed class GetObjectTaggingHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetObjectTagging;

    public async Task HandleAsync(S3Call call)
    {
        var found = (await store.FindTargetAsync(call)).RequireNoMarker(call);
        VersionHeaders.Apply(call, found);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new Tagging(found.Version.Tags));
    }
}
