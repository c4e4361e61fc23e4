using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway.Encryption;
using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Conditions;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Xml;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Operations;

/// <summary>
/// PUT ?partNumber&amp;uploadId with a copy source: one part from another object. A whole object becomes a shared part
/// without moving data. A range is read and hashed here, because the part needs its own ETag.
/// </summary>
internal sealed class UploadPartCopyHandler(IObjectStore store, TimeProvider time, ObjectEncryption encryption)
    : IOperationHandler
{
    public S3OperationKind Kind => S3OperationKind.UploadPartCopy;

    public async Task HandleAsync(S3Call call)
    {
        var uploadId = UploadQuery.UploadId(call);
        var number = UploadQuery.ReadPartNumber(call);
        var named = call.Source;
        var upload = (await store.FindUploadAsync(call.Path, uploadId, call.Aborted)).Require(call);
        var source = await CopySources.FindAsync(store, call, named);
        var key = await encryption.ContinueAsync(call, upload.Fields);
        source = source.WithDataKey((await encryption.UnlockCopySourceAsync(call, source)).Bytes);
        CopySources.CheckConditions(call, source);
        var (offset, length) = CopySourceRange.Parse(call.Header(CopySourceRange.HeaderName), source.Version.SizeBytes);
        if (length > CopySources.PartBytesMax)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                "The specified copy source is larger than the maximum allowable size for a copy source: "
                + CopySources.PartBytesMax);
        }

        var part = length == source.Version.SizeBytes ? await ShareAsync(call, upload, number, source) : null;
        part ??= await KeepAlive.WaitAsync(call, time, CopyAsync(call, upload, number, source, (offset, length), key));
        var shown = upload.ChecksumAlgorithm is null ? [] : part.Checksums.Take(1).Select(Checksums.ToXml).ToList();
        VersionHeaders.ApplySource(call, source.VersionId ?? named.VersionId);
        await ResponseDocuments.WriteAsync(
            call,
            StatusCodes.Status200OK,
            new CopyResultDocument(part.ETag, part.LastModified, shown, null, IsPart: true));
    }

    /// <summary>Null when the bytes have to be read.</summary>
    private async Task<PartRecord?> ShareAsync(S3Call call, UploadRecord upload, int number, StoredObject source)
    {
        // A composite checksum does not give the checksum of the whole content.
        var known = source.Version.Checksum is { IsComposite: false } checksum ? checksum : null;
        if (upload.ChecksumAlgorithm is { } wanted && known?.Algorithm != wanted)
        {
            return null;
        }

        var digest = new ContentDigest(ETagOf(source), known is null ? [] : [known]);
        var shared = await store.SharePartAsync(
            source, call.Path, UploadIds.Format(upload.Id), number, digest, call.Aborted);
        return shared.Error == ObjectError.Conflict ? null : shared.Require(call);
    }

    /// <summary>
    /// Complete needs part ETags in MD5 format. The MD5 of a multipart source is unknown, so the MD5 of its ETag is
    /// used, which identifies it equally well.
    /// </summary>
    private static string ETagOf(StoredObject source)
    {
        if (MultipartETag.IsPart(source.Version.ETag))
        {
            return source.Version.ETag;
        }

#pragma warning disable CA5351 // The ETag of the protocol is MD5; nothing is secured by it.
        return Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(source.Version.ETag)));
#pragma warning restore CA5351 // As above.
    }

    private async Task<PartRecord> CopyAsync(
        S3Call call,
        UploadRecord upload,
        int number,
        StoredObject source,
        (long Offset, long Length) range,
        DataKey key)
    {
        using var hashes = new ObjectHashes(Checksums.OfParts(upload));
        var opened = await store.OpenReadAsync(source, range.Offset, range.Length, call.Aborted);
        await using var stream = new ObjectReaderStream(opened.Require(call), range.Length, hashes);
        await stream.OfferFirstBlockAsync(call.Aborted);
        var paced = call.Rates?.PaceCopy(stream) ?? stream;
        var content = key.EncryptPart(new ObjectContent(paced, range.Length, hashes.Digest));
        var stored = await store.PutPartAsync(call.Path, UploadIds.Format(upload.Id), number, content, call.Aborted);
        return stored.Require(call);
    }
}
