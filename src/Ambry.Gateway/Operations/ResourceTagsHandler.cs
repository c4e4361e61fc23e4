using Ambry.Gateway.Documents;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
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
    /// <summary>A lease stays as a setting, so buckets share a few.</summary>
    private const uint LeaseCount = 64;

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
        var bucket = (await store.FindBucketAsync(call.Bucket, call.Aborted)).Require(call);
        await turn.WaitAsync(call.Aborted);
        try
        {
            // The change is not cancelled: a client that leaves must not keep the lease from its release.
            if (options.Leases?.Invoke($"mapping/tags/{bucket.Id.Value % LeaseCount}/lease") is not { } lease)
            {
                await WriteAsync(CancellationToken.None);
            }
            else if (await lease.RunAsync(WriteAsync, CancellationToken.None) != LeaseOutcome.Done)
            {
                throw new S3Exception(S3Errors.SlowDown, "Another gateway is changing tags. Please try again.");
            }
        }
        finally
        {
            turn.Release();
        }

        async ValueTask WriteAsync(CancellationToken token)
        {
            var value = TaggingDocument.ToStored([.. (await ReadAsync(call)).ExceptBy(removed, t => t.Key), .. added]);
            (await store.SetBucketSettingAsync(call.Bucket, BucketSettingNames.Tagging, value, token)).Require(call);
        }
    }
}
