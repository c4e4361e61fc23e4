using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Listing;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET on the service: lists the caller's own buckets by name, even for the root owner.</summary>
internal sealed class ListBucketsHandler(IObjectStore store, GatewayOptions options) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.ListBuckets;

    public async Task HandleAsync(S3Call call)
    {
        var query = ListBucketsQuery.Parse(call.Target.Query);
        var page = new List<XmlBucket>();
        var mayShow = call.Permissions.FindBucketFilter(call);
        string? token = null;
        foreach (var bucket in await store.ListBucketsAsync(call.Aborted))
        {
            if (bucket.Owner != call.Owner || !IsWanted(bucket, query) || mayShow?.Invoke(bucket.Name) == false)
            {
                continue;
            }

            if (page.Count == query.MaxBuckets)
            {
                token = ContinuationToken.Encode(Encoding.UTF8.GetBytes(page[^1].Name));
                break;
            }

            page.Add(new XmlBucket(bucket.Name, bucket.CreatedAt, bucket.Region));
        }

        if (page.Count == 0 && mayShow is not null)
        {
            throw new S3Exception(S3Errors.AccessDenied);
        }

        // A bucket keeps its region when the configured one changes, so a name that finds a bucket is valid.
        if (page.Count == 0)
        {
            query.CheckRegion(options.Region);
        }

        var prefix = query.Prefix.Length == 0 ? null : query.Prefix;
        await ResponseDocuments.WriteAsync(
            call,
            StatusCodes.Status200OK,
            new ListBucketsDocument(call.Owners.Show(call.Owner), page, prefix, token));
    }

    private static bool IsWanted(BucketRecord bucket, ListBucketsQuery query) =>
        bucket.Name.StartsWith(query.Prefix, StringComparison.Ordinal)
        && (query.Region is null || bucket.Region == query.Region)
        && (query.After is null || string.CompareOrdinal(bucket.Name, query.After) > 0);
}
