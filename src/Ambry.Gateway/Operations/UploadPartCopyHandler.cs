using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// PUT ?partNumber&amp;uploadId with a copy source: one part from another object. A whole object is lent, and nothing
/// is moved; a range is read and hashed here, because the part needs an ETag of its own.
/// </summary>
internal sealed class UploadPartCopyHandler(IObjectStore store, TimeProvider time) : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.UploadPartCopy;

    public async Task HandleAsync(S3Call call)
    {
        var uploadId = UploadQuery.UploadId(call);
        var number = UploadQuery.ReadPartNumber(call);
        var named = call.Source;
        var upload = (await store.FindUploadAsync(call.Path, uploadId, call.Aborted)).Require(call);
        var source = await CopySources.FindAsync(store, call, named);
        CopySources.CheckConditions(call, source);
        var (offset, length) = CopySourceRange.Parse(call.Header(CopySourceRange.HeaderName), source.SizeBytes);
        if (length > CopySources.PartBytesMax)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                "The specified copy source is larger than the maximum allowable size for a copy source: "
                + CopySources.PartBytesMax);
        }

        var part = length == source.SizeBytes ? await LendAsync(call, upload, number, source) : null;
        part ??= await KeepAlive.WaitAsync(call, time, CopyAsync(call, upload, number, source, (offset, length)));
        var shown = upload.ChecksumAlgorithm is null ? [] : part.Checksums.Take(1).Select(Checksums.ToXml).ToList();
        VersionHeaders.ApplySource(call, source.VersionId ?? named.VersionId);
        await ResponseDocuments.WriteAsync(
            call,
            StatusCodes.Status200OK,
            new CopyResultDocument(part.ETag, part.LastModified, shown, null, IsPart: true));
    }

    /// <summary>Null when the bytes have to be read.</summary>
    private async Task<StoredPart?> LendAsync(S3Call call, MultipartUpload upload, int number, StoredObject source)
    {
        // Of a composite checksum the parts are known, and not the whole.
        var known = source.Checksum is { IsComposite: false } checksum ? checksum : null;
        if (upload.ChecksumAlgorithm is { } wanted && known?.Algorithm != wanted)
        {
            return null;
        }

        var digest = new ContentDigest(ETagOf(source), known is null ? [] : [known]);
        var lent = await store.SharePartAsync(
            source, call.Path, upload.UploadId, number, digest, call.Aborted);
        return lent.Error == ObjectError.Conflict ? null : lent.Require(call);
    }

    /// <summary>
    /// The ETag of a part looks like an MD5, or Complete could make none of it. Of an object that was made of parts
    /// nobody knows its MD5: then it is one of the object's ETag, which says as much.
    /// </summary>
    private static string ETagOf(StoredObject source)
    {
        if (MultipartETag.IsPart(source.ETag))
        {
            return source.ETag;
        }

#pragma warning disable CA5351 // The ETag of the protocol is MD5; nothing is secured by it.
        return Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(source.ETag)));
#pragma warning restore CA5351 // As above.
    }

    private async Task<StoredPart> CopyAsync(
        S3Call call, MultipartUpload upload, int number, StoredObject source, (long Offset, long Length) range)
    {
        using var hashes = new ObjectHashes(Checksums.OfParts(upload));
        var opened = await store.OpenReadAsync(source, range.Offset, range.Length, call.Aborted);
        await using var stream = new ObjectReaderStream(opened.Require(call), range.Length, hashes);
        await stream.OfferFirstBlockAsync(call.Aborted);
        var content = new ObjectContent(stream, range.Length, hashes.Digest);
        var stored = await store.PutPartAsync(call.Path, upload.UploadId, number, content, call.Aborted);
        return stored.Require(call);
    }
}
