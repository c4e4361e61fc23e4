using System.Globalization;
using System.Security.Cryptography;
using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Consistency;

/// <summary>Where an ETag came from.</summary>
internal enum ETagSource
{
    Stored,
    Computed,
    Unknown,
}

/// <param name="Version">Null when the blob could not be read.</param>
internal readonly record struct RebuiltVersion(RouterError Error, ObjectVersion? Version, ETagSource ETag);

/// <summary>Rebuilds an object version from its blob. Stateless.</summary>
internal sealed class VersionRebuilder(IBlobRouter router, long etagBytesMax)
{
    private const int HashBlockBytes = 4 * 1024 * 1024;

    public async ValueTask<RebuiltVersion> MakeAsync(
        BlobId blob, ObjectBlobMetadata blobMetadata, BlobProperties properties, CancellationToken token)
    {
        var checksum = blobMetadata.Checksums.Count > 0 ? blobMetadata.Checksums[0] : null;
        bool isEncrypted = blobMetadata.Fields.Find(VersionFields.Encryption) is not null;
        var (error, parts) = await PartsOfAsync(
            blob, checksum?.Algorithm, isEncrypted, blobMetadata.IsAppended, token);
        if (error != RouterError.None)
        {
            return new RebuiltVersion(error, null, ETagSource.Unknown);
        }

        string etag = blobMetadata.ETag;
        var source = ETagSource.Stored;
        if (etag.Length == 0)
        {
            (error, etag, source) = await ComputeETagAsync(blob, properties.SizeBytes, token);
        }

        var version = new ObjectVersion
        {
            ReferenceId = blobMetadata.ReferenceId,
            Blob = new BlobReference(blob),
            SizeBytes = !isEncrypted ? properties.SizeBytes
                : parts.Count > 0 ? parts.Sum(part => part.SizeBytes)
                : ContentCipher.PlainBytesOf(properties.SizeBytes),
            ETag = etag,
            LastModified = blobMetadata.LastModified == default ? properties.CreatedAt : blobMetadata.LastModified,
            Owner = blobMetadata.Owner,
            Headers = blobMetadata.Headers,
            UserMetadata = blobMetadata.UserMetadata,
            Checksum = checksum,
            Parts = parts,
            Fields = blobMetadata.Fields,
            UploadId = blobMetadata.UploadId == Guid.Empty ? null : blobMetadata.UploadId,
        };
        return error == RouterError.None
            ? new RebuiltVersion(RouterError.None, version, source)
            : new RebuiltVersion(error, null, source);
    }

    /// <summary>A blob from a single put has chunks but no parts.</summary>
    private async ValueTask<(RouterError Error, IReadOnlyList<PartSummary> Parts)> PartsOfAsync(
        BlobId blob, string? algorithm, bool isEncrypted, bool isAppended, CancellationToken token)
    {
        if (blob.Kind != BlobKind.Composite)
        {
            return (RouterError.None, []);
        }

        var list = await router.GetPartsAsync(blob, ReadScope.Live, token);
        if (list.Error != RouterError.None || list.Parts[0].Id.Kind == BlobKind.Chunk)
        {
            return (list.Error, []);
        }

        if (isEncrypted && list.Parts[0].Id.Kind == BlobKind.Loan)
        {
            // An append lists shared content as one part, whose pieces are encrypted separately.
            var shared = await router.GetPartsAsync(list.Parts[0].Id, ReadScope.Live, token);
            if (shared.Error != RouterError.None)
            {
                return (shared.Error, []);
            }

            list = list with { Parts = [.. shared.Parts, .. list.Parts.Skip(1)] };
        }

        list = isAppended ? await new PartGroups(router).ExpandAsync(list.Parts, token) : list;
        if (list.Error != RouterError.None)
        {
            return (list.Error, []);
        }

        var parts = new List<PartSummary>(list.Parts.Count);
        foreach (var part in list.Parts)
        {
            var read = await router.GetPropertiesAsync(part.Id, token);
            if (read.Error != RouterError.None)
            {
                return (read.Error, []);
            }

            ObjectBlobMetadata.TryDecode(read.UserMetadata, out var blobMetadata);
            parts.Add(new PartSummary(
                blobMetadata is { PartNumber: > 0 } ? blobMetadata.PartNumber : parts.Count + 1,
                isEncrypted ? ContentCipher.PlainBytesOf(part.SizeBytes) : part.SizeBytes,
                blobMetadata?.Checksums.FirstOrDefault(sum => sum.Algorithm == algorithm)?.Value,
                EncryptedContent.SaltOf(blobMetadata?.Checksums ?? [])));
        }

        return (RouterError.None, parts);
    }

    /// <summary>Computes S3's ETag for a single put: the MD5 of the content.</summary>
    private async ValueTask<(RouterError Error, string ETag, ETagSource Source)> ComputeETagAsync(
        BlobId blob, long sizeBytes, CancellationToken token)
    {
        if (sizeBytes > etagBytesMax)
        {
            string madeUp = "rebuilt-" + blob.Uuid.ToString("N", CultureInfo.InvariantCulture);
            return (RouterError.None, madeUp, ETagSource.Unknown);
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
        for (long at = 0; at < sizeBytes; at += HashBlockBytes)
        {
            var opened = await router.OpenReadAsync(
                blob, at, Math.Min(HashBlockBytes, sizeBytes - at), ReadScope.Live, token);
            if (opened.Reader is not { } reader)
            {
                return (opened.Error, "", ETagSource.Unknown);
            }

            await using (reader)
            {
                while (await reader.ReadAsync(token) is { Length: > 0 } block)
                {
                    hash.AppendData(block.Span);
                }
            }
        }

        return (RouterError.None, Convert.ToHexStringLower(hash.GetHashAndReset()), ETagSource.Computed);
    }
}
