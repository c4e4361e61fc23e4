using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Tags;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>PUT ?tagging on a bucket: replaces all of its tags. An empty set removes them.</summary>
internal sealed class PutBucketTaggingHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.PutBucketTagging;

    public async Task HandleAsync(S3Call call)
    {
        var body = await BucketDocuments.ReadAsync(
            store, call, BucketDocuments.WithDigest, options.SmallDocumentBytesMax);
        var tagging = Tagging.Parse(body);
        TagRules.Check(tagging.Tags, TagOwner.Bucket);
        await BucketDocuments.KeepAsync(
            store,
            call,
            BucketSettingNames.Tagging,
            tagging.Tags.Count == 0 ? null : tagging,
            StatusCodes.Status204NoContent);
    }
}
