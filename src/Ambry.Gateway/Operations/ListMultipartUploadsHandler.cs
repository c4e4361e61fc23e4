using System.Text;
using Ambry.Access;
using Ambry.Gateway.Minio;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Listing;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?uploads: the uploads in progress, by key and then by id.</summary>
internal sealed class ListMultipartUploadsHandler(IObjectStore store) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.ListMultipartUploads;

    public async Task HandleAsync(S3Call call)
    {
        var query = ListUploadsQuery.Parse(call.Target.Query);
        var request = new UploadListQuery(
            query.Prefix,
            query.Delimiter,
            query.KeyMarker,
            UploadIds.ParseMarker(query.UploadIdMarker),
            query.MaxUploads);
        var listed = request.UploadIdMarker == Guid.Empty
            ? ObjectError.NoSuchUpload
            : await store.ListUploadsAsync(call.Bucket, request, call.Aborted);
        if (listed is { Value.Items: [] } or { Error: ObjectError.NoSuchUpload } && request.UploadIdMarker != Guid.Empty
            && LeadingSlashes.Shorten(call.Approved, request.Prefix.Span) is { } key)
        {
            listed = await ListKeyAsync(call, request, key);
        }

        var listing = listed.Error == ObjectError.NoSuchUpload ? throw InvalidMarker(query) : listed.Require(call);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, Show(call, query, listing));
    }

    /// <summary>MinIO takes the prefix for a whole key, and shows its uploads under the name that was sent.</summary>
    private async Task<Outcome<UploadListPage>> ListKeyAsync(S3Call call, UploadListQuery asked, byte[] key)
    {
        var keys = ConditionValues.Empty.With("s3:prefix", Encoding.UTF8.GetString(key));
        call.Permissions.Require(call, "s3:ListBucketMultipartUploads", call.TargetFor(default) with { Keys = keys });
        var marker = LeadingSlashes.Shorten(call.Approved, asked.KeyMarker.Span) ?? asked.KeyMarker;
        var query = asked with { Prefix = key, KeyMarker = marker };
        var listed = await store.ListUploadsAsync(call.Bucket, query, call.Aborted);
        if (listed.Value is not { } page)
        {
            return listed;
        }

        UploadListItem[] own =
            [.. page.Items.Where(one => one.Key.Length == key.Length).Select(one => one with { Key = asked.Prefix })];
        return page with { Items = own, IsTruncated = page.IsTruncated && own.Length == page.Items.Count };
    }

    private static S3Exception InvalidMarker(ListUploadsQuery query) =>
        new(S3Errors.InvalidArgument, "Invalid uploadId marker")
        {
            Extras = [new("ArgumentName", "upload-id-marker"), new("ArgumentValue", query.UploadIdMarker!)],
        };

    private static ListMultipartUploadsDocument Show(S3Call call, ListUploadsQuery query, UploadListPage listing)
    {
        var uploads = new List<XmlUpload>(listing.Items.Count);
        var prefixes = new List<ReadOnlyMemory<byte>>();
        foreach (var item in listing.Items)
        {
            if (item.Upload is { } upload)
            {
                uploads.Add(Show(call, item.Key, upload));
            }
            else
            {
                prefixes.Add(item.Key);
            }
        }

        var isTruncated = listing.IsTruncated && listing.Items.Count > 0;

        // The next page begins behind a common prefix too; a last page names its last upload.
        var last = listing.Items.LastOrDefault(item => isTruncated || item.Upload is not null);
        return new ListMultipartUploadsDocument(
            call.BucketName,
            query.Prefix,
            query.Delimiter,
            query.KeyMarker,
            query.UploadIdMarker,
            last.Key,
            last.Upload is { } named ? UploadIds.Format(named.Id) : null,
            query.MaxUploads,
            isTruncated,
            query.IsUrlEncoded,
            uploads,
            prefixes);
    }

    private static XmlUpload Show(S3Call call, ReadOnlyMemory<byte> key, UploadRecord upload) => new(
        key,
        UploadIds.Format(upload.Id),
        call.Owners.Show(upload.Owner),
        ObjectAcls.ShowOwner(call, upload),
        upload.InitiatedAt,
        upload.ChecksumAlgorithm,
        upload.ChecksumAlgorithm is null ? null : Checksums.TypeName(upload.ChecksumIsComposite))
    {
        StorageClass = StoredClass.Of(upload.Headers),
    };
}
