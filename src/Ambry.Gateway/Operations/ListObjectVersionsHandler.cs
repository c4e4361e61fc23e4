using Ambry.Gateway.Minio;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Listing;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// GET ?versions: versions and delete markers by key, then newest commit first. Objects in an unversioned bucket are
/// null versions.
/// </summary>
internal sealed class ListObjectVersionsHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.ListObjectVersions;

    public async Task HandleAsync(S3Call call)
    {
        var query = ListVersionsQuery.Parse(call.Target.Query);
        VersionRef? marker = query.VersionIdMarker is not { } text ? null
            : VersionIds.TryParse(text, out var name) ? name.Version
            : call.Approved.HasSetting(BucketSettingNames.Imported) ? null
            : throw VersionHeaders.Invalid(ListVersionsQuery.VersionIdMarkerName, text);
        var request = new VersionListQuery(query.Prefix, query.Delimiter, query.KeyMarker, marker, query.MaxKeys)
        {
            VersionIdMarker = query.VersionIdMarker,
        };
        var listing = (await store.ListVersionsAsync(call.Bucket, request, call.Aborted)).Require(call);
        query.CheckKeyMarker();
        var entries = listing.Items.Select(item => new DetailedItem(item, Details: null));
        if (ListedDetails.AreAsked(call))
        {
            (entries, int covered) = await new ListedDetails(store, call).ReadAsync(listing.Items);
            bool isTruncated = listing.IsTruncated || covered < listing.Items.Count;
            listing = listing with { Items = [.. listing.Items.Take(covered)], IsTruncated = isTruncated };
        }

        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, ToDocument(call, query, listing, entries));
    }

    private static ListVersionsDocument ToDocument(
        S3Call call, ListVersionsQuery query, VersionListPage listing, IEnumerable<DetailedItem> entries)
    {
        // An empty page has no next marker: the client would loop forever.
        var next = listing.IsTruncated && listing.Items.Count > 0 ? listing.Items[^1] : default(VersionListItem?);
        var owner = call.Owners.Show(call.BucketOwner);
        var versions = entries.Where(entry => entry.Item.Version is not null)
            .Select(entry => Show(entry, entry.Item.Version!, ObjectAcls.ShowOwner(call, entry.Item.Version!, owner)));
        return new ListVersionsDocument(
            call.BucketName,
            query.Prefix,
            query.Delimiter,
            query.KeyMarker,
            query.VersionIdMarker,
            next?.Key,
            next?.Version is { } last ? MarkerOf(last) : null,
            query.MaxKeys,
            next is not null,
            query.IsUrlEncoded,
            [.. versions],
            [.. listing.Items.Where(item => item.Version is null).Select(item => item.Key)]);
    }

    /// <summary>A version that is still at the source of an import has no reference, and no place here.</summary>
    public static string MarkerOf(ObjectVersion version) =>
        version.ReferenceId == Guid.Empty ? VersionIds.Format(version) : VersionIds.FormatMarker(version);

    private static XmlVersion Show(DetailedItem entry, ObjectVersion version, XmlOwner owner) => new(
        entry.Item.Key,
        VersionIds.Format(version),
        entry.Item.IsLatest,
        version.LastModified,
        version.IsDeleteMarker ? null : version.ETag,
        version.SizeBytes,
        version.Checksum?.Algorithm,
        Checksums.TypeName(version.Checksum),
        owner)
    {
        StorageClass = StoredClass.Of(version.Headers),
        Details = entry.Details,
    };
}
