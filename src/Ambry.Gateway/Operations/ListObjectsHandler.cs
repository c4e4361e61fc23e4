using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Listing;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// GET on a bucket, first version. NextMarker comes only with a delimiter; else the last key is the next marker.
/// </summary>
internal sealed class ListObjectsHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.ListObjects;

    public async Task HandleAsync(S3Call call)
    {
        var query = ListObjectsQuery.ParseV1(call.Target.Query);
        var page = await ListingPage.ReadAsync(store, call, query);
        var document = new ListObjectsDocument(
            call.BucketName,
            query.Prefix,
            query.After,
            query.Delimiter,
            query.MaxKeys,
            page.IsTruncated,
            page.IsTruncated && !query.Delimiter.IsEmpty ? page.LastItem : default(ReadOnlyMemory<byte>?),
            query.IsUrlEncoded,
            page.Contents,
            page.CommonPrefixes);
        call.Http.Response.Headers["x-amz-bucket-region"] = call.Approved.Region;
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, document);
    }
}
