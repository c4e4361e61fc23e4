using Ambry.Gateway.Encryption;
using Ambry.Gateway.Lifecycle;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Listing;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?uploadId: the parts of an upload so far, by number. Clients resume with it.</summary>
internal sealed class ListPartsHandler(IObjectStore store, ObjectEncryption encryption) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.ListParts;

    public async Task HandleAsync(S3Call call)
    {
        var query = ListPartsQuery.Parse(call.Target.Query);
        var listed = await store.ListPartsAsync(
            call.Path, query.UploadId, query.PartNumberMarker, query.MaxParts, call.Aborted);
        var listing = listed.Require(call);
        var upload = listing.Upload!;
        LifecycleHeaders.Apply(call, upload);
        encryption.DescribeUpload(call, upload);
        var isNamed = upload.ChecksumAlgorithm is not null;
        var document = new ListPartsDocument(
            call.BucketName,
            call.Target.Key,
            query.UploadId,
            call.Owners.Show(upload.Owner),
            ObjectAcls.ShowOwner(call, upload),
            query.PartNumberMarker,
            listing.Parts.Count > 0 ? listing.Parts[^1].Number : null,
            query.MaxParts,
            listing.IsTruncated && listing.Parts.Count > 0,
            upload.ChecksumAlgorithm,
            isNamed ? Checksums.TypeName(upload.ChecksumIsComposite) : null,
            query.IsUrlEncoded,
            listing.Parts.Select(part => Show(part, isNamed)).ToList())
        {
            StorageClass = StoredClass.Of(upload.Headers),
        };
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, document);
    }

    // The first checksum is that of the upload's algorithm; the others are internal.
    private static XmlPart Show(PartRecord part, bool withChecksum) => new(
        part.Number,
        part.LastModified,
        part.ETag,
        part.SizeBytes,
        part.Checksums.Take(withChecksum ? 1 : 0).Select(Checksums.ToXml).ToList());
}
