using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Tags;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?tagging on an object: replaces all of its tags and changes nothing else.</summary>
internal sealed class PutObjectTaggingHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutObjectTagging;

    public async Task HandleAsync(S3Call call)
    {
        var body = await RequestBody.ReadSmallDocumentAsync(store, call, options);
        var tags = Tagging.Parse(body).Tags;
        TagRules.Check(tags, TagOwner.Object);
        var tagged = await ObjectTags.ReplaceAsync(store, call, tags);
        VersionHeaders.Apply(call, tagged);
        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status200OK);
    }
}
