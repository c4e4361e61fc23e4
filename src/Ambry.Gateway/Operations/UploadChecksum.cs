using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Checksums;
using Ambry.S3.Errors;

namespace Ambry.Gateway.Operations;

/// <summary>
/// Derives a multipart object's checksum from its parts' checksums and compares it with the client's value. A value
/// that cannot be verified is never stored.
/// </summary>
internal static class UploadChecksum
{
    private static readonly ChecksumAlgorithm[] Defaults =
        [ChecksumAlgorithm.Crc64Nvme, ChecksumAlgorithm.Crc32C, ChecksumAlgorithm.Crc32];

    /// <summary>Null when no checksum was requested and the parts share no algorithm.</summary>
    /// <param name="compares">False ignores the client's value.</param>
    public static ObjectChecksum? Of(S3Call call, UploadRecord upload, IReadOnlyList<PartRecord> parts, bool compares)
    {
        CheckType(call, upload);
        var expected = compares ? Expected(call) : null;
        var checksum = upload.ChecksumAlgorithm is { } name
            ? OfNamed(Checksums.Parse(name), upload.ChecksumIsComposite, expected, parts)
            : Confirmed(expected, parts) ?? (Common(parts) is { } common ? Compute(common, false, parts) : null);
        Compare(expected, checksum);
        return checksum;
    }

    /// <summary>Checks that a retried Complete expects the object's checksum.</summary>
    public static void CheckSame(S3Call call, StoredObject stored) => Compare(Expected(call), stored.Version.Checksum);

    public static S3Exception Missing(string algorithm, int partNumber) => new(
        S3Errors.InvalidRequest,
        $"The upload was created using a {algorithm.ToLowerInvariant()} checksum. The complete request must include "
        + $"the checksum for each part. It was missing for part {partNumber} in the request.");

    private static ObjectChecksum OfNamed(
        ChecksumAlgorithm algorithm, bool isComposite, ChecksumValue? expected, IReadOnlyList<PartRecord> parts) =>
        expected is not { } sent || sent.Algorithm == algorithm
            ? Compute(algorithm, isComposite, parts)
            : throw new S3Exception(
                S3Errors.InvalidRequest,
                $"The upload was created using the {ChecksumAlgorithms.Name(algorithm)} checksum mode. The complete "
                + "request must use the same checksum mode.");

    /// <summary>
    /// The client's value for an upload without an algorithm, if the parts confirm it. AWS ignores that value, so it
    /// can be anything, such as the checksum of the request's document.
    /// </summary>
    private static ObjectChecksum? Confirmed(ChecksumValue? expected, IReadOnlyList<PartRecord> parts)
    {
        if (expected is not { } sent || !AllHave(parts, sent.Algorithm))
        {
            return null;
        }

        // A composite value ends in the number of parts.
        var isComposite = sent.Base64.Contains('-', StringComparison.Ordinal);
        if (!isComposite && !ChecksumAlgorithms.CanCombine(sent.Algorithm))
        {
            return null;
        }

        var computed = Compute(sent.Algorithm, isComposite, parts);
        return computed.Value == sent.Base64 ? computed : null;
    }

    /// <summary>Refuses a value that has the algorithm of the object's checksum and differs from it.</summary>
    private static void Compare(ChecksumValue? expected, ObjectChecksum? actual)
    {
        if (expected is { } sent && actual is not null && actual.Algorithm == ChecksumAlgorithms.Name(sent.Algorithm)
            && !IsSame(sent.Base64, actual.Value, actual.IsComposite))
        {
            throw Mismatch(actual.Algorithm);
        }
    }

    private static bool AllHave(IReadOnlyList<PartRecord> parts, ChecksumAlgorithm algorithm) =>
        parts.All(part => part.Checksums.Any(checksum => checksum.Algorithm == ChecksumAlgorithms.Name(algorithm)));

    /// <summary>A combinable algorithm that all parts have: the default, or that of the copied objects.</summary>
    private static ChecksumAlgorithm? Common(IReadOnlyList<PartRecord> parts)
    {
        foreach (var algorithm in Defaults)
        {
            if (AllHave(parts, algorithm))
            {
                return algorithm;
            }
        }

        return null;
    }

    private static S3Exception Mismatch(string name) => new(
        S3Errors.BadDigest, $"The {name.ToLowerInvariant()} you specified did not match the calculated checksum.");

    private static void CheckType(S3Call call, UploadRecord upload)
    {
        if (upload.ChecksumAlgorithm is not null && Checksums.IsCompositeAskedFor(call) is { } asked
            && asked != upload.ChecksumIsComposite)
        {
            throw new S3Exception(
                S3Errors.InvalidRequest,
                $"The upload was created using the {Checksums.TypeName(upload.ChecksumIsComposite)} checksum type. The "
                + "complete request must use the same checksum type.");
        }
    }

    private static ChecksumValue? Expected(S3Call call)
    {
        ChecksumValue? found = null;
        foreach (var field in call.Request.Headers.Fields)
        {
            if (!ChecksumAlgorithms.TryParseHeader(field.Key, out var algorithm)
                || string.IsNullOrWhiteSpace(field.Value))
            {
                continue;
            }

            found = found is null
                ? new ChecksumValue(algorithm, field.Value.Trim())
                : throw new S3Exception(
                    S3Errors.InvalidRequest,
                    "Expecting a single x-amz-checksum- header. Multiple checksum Types are not allowed.");
        }

        return found;
    }

    private static ObjectChecksum Compute(
        ChecksumAlgorithm algorithm, bool isComposite, IReadOnlyList<PartRecord> parts)
    {
        var name = ChecksumAlgorithms.Name(algorithm);
        var values = new List<ChecksumPart>(parts.Count);
        foreach (var part in parts)
        {
            var checksum = part.Checksums.FirstOrDefault(item => item.Algorithm == name)
                ?? throw Missing(name, part.Number);
            values.Add(new ChecksumPart(checksum.Value, part.SizeBytes));
        }

        var combined = isComposite
            ? ChecksumCombiner.Composite(algorithm, values.ConvertAll(value => value.Base64))
            : ChecksumCombiner.FullObject(algorithm, values);
        return new ObjectChecksum(name, combined, isComposite);
    }

    // Some SDKs leave the number of parts out of a composite value.
    private static bool IsSame(string sent, string computed, bool isComposite) =>
        sent == computed || (isComposite && sent == computed[..computed.LastIndexOf('-')]);
}
