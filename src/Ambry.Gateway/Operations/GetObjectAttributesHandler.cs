using Ambry.Gateway.Authorization;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Listing;
using Ambry.S3.Names;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>GET ?attributes: the HEAD attributes and the parts, as a document.</summary>
internal sealed class GetObjectAttributesHandler(IObjectStore store, TimeProvider time, ObjectEncryption encryption)
    : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.GetObjectAttributes;

    public async Task HandleAsync(S3Call call)
    {
        var query = ObjectAttributesQuery.Parse(call.Request.Headers);
        var found = (await store.FindTargetAsync(call)).Require(call);
        encryption.Describe(call, found);
        ObjectSelection.CheckConditions(call, found, time);
        VersionHeaders.Apply(call, found);
        call.Http.Response.Headers.LastModified = S3Dates.FormatHttp(found.Version.LastModified);
        await ResponseDocuments.WriteAsync(call, StatusCodes.Status200OK, Show(found, query));
    }

    private static ObjectAttributesDocument Show(StoredObject found, ObjectAttributesQuery query)
    {
        var checksum = Has(ObjectAttributes.Checksum) ? found.Version.Checksum : null;
        var hasParts = Has(ObjectAttributes.ObjectParts) && found.Version.Parts.Count > 0;
        return new ObjectAttributesDocument(
            Has(ObjectAttributes.ETag) ? found.Version.ETag : null,
            checksum is null ? null : WithoutCount(checksum),
            Checksums.TypeName(checksum),
            hasParts ? found.Version.Parts.Count : null,
            hasParts && found.Version.Checksum is { IsComposite: true } composite
                ? PageOf(found, composite, query)
                : null,
            Has(ObjectAttributes.StorageClass) ? StoredClass.Of(found.Version.Headers) : null,
            Has(ObjectAttributes.ObjectSize) ? found.Version.SizeBytes : null);

        bool Has(ObjectAttributes attribute) => query.Attributes.HasFlag(attribute);
    }

    // Only in this document, a composite checksum has no part count suffix.
    private static XmlChecksum WithoutCount(ObjectChecksum checksum)
    {
        var end = checksum.Value.IndexOf('-', StringComparison.Ordinal);
        return new XmlChecksum(checksum.Algorithm, end < 0 ? checksum.Value : checksum.Value[..end]);
    }

    /// <summary>AWS lists parts only for objects with a composite checksum.</summary>
    private static XmlPartPage PageOf(StoredObject found, ObjectChecksum checksum, ObjectAttributesQuery query)
    {
        var rest = found.Version.Parts.Where(part => part.Number > query.PartNumberMarker).ToList();
        var page = rest.Take(query.MaxParts).Select(part => new XmlObjectPart(
            part.Number, part.SizeBytes, new XmlChecksum(checksum.Algorithm, part.Checksum ?? ""))).ToList();
        return new XmlPartPage(
            query.PartNumberMarker,
            page.Count > 0 ? page[^1].Number : query.PartNumberMarker,
            query.MaxParts,
            page.Count > 0 && page.Count < rest.Count,
            page);
    }
}
