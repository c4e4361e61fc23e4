using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Errors;
using Ambry.S3.Xml;

namespace Ambry.Gateway.Operations;

/// <summary>The parts that a Complete names, compared with those that were uploaded.</summary>
internal sealed record PartSelection(IReadOnlyList<PartRecord> Parts)
{
    /// <summary>AWS's minimum size of every part but the last.</summary>
    public const long PartBytesMin = 5 * 1024 * 1024;

    private const string ObjectSizeHeader = "x-amz-mp-object-size";

    public static PartSelection Select(S3Call call, CompleteMultipartUploadRequest request, PartListPage listing)
    {
        var known = listing.Parts.ToDictionary(part => part.Number);
        var parts = new List<PartRecord>(request.Parts.Count);
        CheckOrder(request, UploadIds.Format(listing.Upload!.Id));
        CheckComposite(request, listing.Upload);
        foreach (var named in request.Parts)
        {
            parts.Add(known.TryGetValue(named.Number, out var part) && IsSame(named, part)
                ? part
                : throw Invalid(named, UploadIds.Format(listing.Upload.Id)));
        }

        CheckSizes(parts);
        CheckObjectSize(call, parts.Sum(part => part.SizeBytes));
        return new PartSelection(parts);
    }

    /// <summary>
    /// Checks that a retried Complete lists the object's parts; otherwise it refers to an upload that no longer exists.
    /// </summary>
    public static void CheckSame(
        S3Call call, CompleteMultipartUploadRequest request, StoredObject stored, string uploadId)
    {
        CheckOrder(request, uploadId);
        for (var i = 0; i < request.Parts.Count; i++)
        {
            var named = request.Parts[i];
            if (i >= stored.Version.Parts.Count || stored.Version.Parts[i].Number != named.Number
                || !MultipartETag.IsPart(named.ETag))
            {
                throw Gone(uploadId);
            }
        }

        if (MultipartETag.Compute(request.Parts.Select(part => part.ETag).ToList()) != stored.Version.ETag)
        {
            throw Gone(uploadId);
        }

        CheckObjectSize(call, stored.Version.SizeBytes);
    }

    private static void CheckOrder(CompleteMultipartUploadRequest request, string uploadId)
    {
        var last = 0;
        foreach (var named in request.Parts)
        {
            last = named.Number > last
                ? named.Number
                : throw new S3Exception(S3Errors.InvalidPartOrder) { Extras = [new("UploadId", uploadId)] };
        }
    }

    /// <summary>
    /// A composite checksum requires the client to list every part's checksum, and the parts to be numbered
    /// consecutively from 1.
    /// </summary>
    private static void CheckComposite(CompleteMultipartUploadRequest request, UploadRecord upload)
    {
        if (!upload.ChecksumIsComposite || upload.ChecksumAlgorithm is not { } algorithm)
        {
            return;
        }

        for (var i = 0; i < request.Parts.Count; i++)
        {
            var named = request.Parts[i];
            if (named.Number != i + 1)
            {
                throw new S3Exception(S3Errors.InvalidPartOrder)
                {
                    Extras = [new("UploadId", UploadIds.Format(upload.Id))],
                };
            }

            if (!named.Checksums.Any(checksum => checksum.Algorithm == algorithm))
            {
                throw UploadChecksum.Missing(algorithm, named.Number);
            }
        }
    }

    private static bool IsSame(CompletedPart named, PartRecord part) =>
        string.Equals(named.ETag.Trim('"'), part.ETag, StringComparison.OrdinalIgnoreCase)
        && named.Checksums.All(sent => part.Checksums.Any(
            stored => stored.Algorithm == sent.Algorithm && stored.Value == sent.Value));

    private static void CheckSizes(List<PartRecord> parts)
    {
        foreach (var part in parts.SkipLast(1))
        {
            if (part.SizeBytes < PartBytesMin)
            {
                throw new S3Exception(S3Errors.EntityTooSmall)
                {
                    Extras =
                    [
                        new("ProposedSize", part.SizeBytes.ToString()),
                        new("MinSizeAllowed", PartBytesMin.ToString()),
                        new("PartNumber", part.Number.ToString()),
                        new("ETag", part.ETag),
                    ],
                };
            }
        }
    }

    private static void CheckObjectSize(S3Call call, long size)
    {
        if (call.Header(ObjectSizeHeader) is { } expected && expected.Trim() != size.ToString())
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                $"The provided '{ObjectSizeHeader}' header does not match what was computed.")
            {
                Extras = [new("ExpectedSize", expected), new("ComputedSize", size.ToString())],
            };
        }
    }

    private static S3Exception Gone(string uploadId) =>
        new(S3Errors.NoSuchUpload) { Extras = [new("UploadId", uploadId)] };

    private static S3Exception Invalid(CompletedPart named, string uploadId) => new(S3Errors.InvalidPart)
    {
        Extras =
        [
            new("UploadId", uploadId),
            new("PartNumber", named.Number.ToString()),
            new("ETag", named.ETag.Trim('"')),
        ],
    };
}
