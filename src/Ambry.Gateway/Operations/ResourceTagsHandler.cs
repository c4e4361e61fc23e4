using Ambry.Gateway.Documents;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Operations;
using Ambry.S3.Payload;
using Ambry.S3.Tags;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>S3 Control's operations on the tags of a bucket. A change keeps the tags that it does not name.</summary>
/// <param name="turn">Orders this gateway's changes, each of which reads and writes the whole set.</param>
internal sealed class ResourceTagsHandler(
    S3OperationKind kind, IBucketStore store, GatewayOptions options, SemaphoreSlim turn) : IOperationHandler
{
    public S3OperationKind Kind => kind;

    public static IEnumerable<IOperationHandler> CreateAll(IBucketStore store, GatewayOptions options)
    {
        var turn = new SemaphoreSlim(1, 1);
        S3OperationKind[] kinds =
            [S3OperationKind.ListTagsForResource, S3OperationKind.TagResource, S3OperationKind.UntagResource];
        return kinds.Select(one => new ResourceTagsHandler(one, store, options, turn));
    }

    public async Task HandleAsync(S3Call call)
    {
        if (kind == S3OperationKind.ListTagsForResource)
        {
            await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, new ResourceTags(await ReadAsync(call)));
            return;
        }

        if (kind == S3OperationKind.TagResource)
        {
            var body = await RequestBody.ReadDocumentAsync(call, BodyRules.Document, options.SmallDocumentBytesMax);
            var added = ResourceTags.ParseAdded(body);
            await ChangeAsync(call, added.Select(tag => tag.Key), added);
        }
        else
        {
            await ChangeAsync(call, ResourceTags.ParseRemoved(call.Target.Query), added: []);
        }

        await ResponseDocuments.WriteEmptyAsync(call, StatusCodes.Status204NoContent);
    }

    private async Task<IReadOnlyList<KeyValuePair<string, string>>> ReadAsync(S3Call call)
    {
        // Terraform removes and adds tags in two requests, which may reach two gateways.
        if (options.Targets is { } targets)
        {
            await targets.Feed.CatchUpAsync(call.Aborted);
        }

        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        return await store.FindBucketSettingAsync(bucket, BucketSettingNames.Tagging, call.Aborted) is { } stored
            ? Tagging.Parse(stored).Tags
            : [];
    }

    private async Task ChangeAsync(S3Call call, IEnumerable<string> removed, List<KeyValuePair<string, string>> added)
    {
        await turn.WaitAsync(call.Aborted);
        try
        {
            var value = TaggingDocument.ToStored([.. (await ReadAsync(call)).ExceptBy(removed, t => t.Key), .. added]);
            (await store.SetBucketSettingAsync(call.Bucket, BucketSettingNames.Tagging, value, call.Aborted))
                .Require(call);
        }
        finally
        {
            turn.Release();
        }
    }
}
