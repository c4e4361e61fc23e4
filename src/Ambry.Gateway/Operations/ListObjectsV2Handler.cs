using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Listing;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?list-type=2 on a bucket.</summary>
internal sealed class ListObjectsV2Handler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.ListObjectsV2;

    public async Task HandleAsync(S3Call call)
    {
        var query = ListObjectsQuery.ParseV2(call.Target.Query);
        await AnswerAsync(call, query, await ListingPage.ReadAsync(store, call, query));
    }

    public static Task AnswerAsync(S3Call call, ListObjectsQuery query, ListingPage page)
    {
        var document = new ListObjectsV2Document(
            call.BucketName,
            query.Prefix,
            query.StartAfter is { } after ? Encoding.UTF8.GetBytes(after) : default(ReadOnlyMemory<byte>?),
            query.ContinuationToken,
            page.IsTruncated ? ContinuationToken.Encode(page.LastItem.Span) : null,
            query.Delimiter,
            query.MaxKeys,
            query.IsUrlEncoded,
            page.Contents,
            page.CommonPrefixes);
        call.Http.Response.Headers["x-amz-bucket-region"] = call.Approved.Region;
        return ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, document);
    }
}
