using Ambry.Import.Sources;
using Ambry.Metadata;
using Ambry.S3.Checksums;

namespace Ambry.Import.Drives;

/// <summary>Gives MinIO's record of a version the form of its S3 responses. Pure.</summary>
internal static class XlAttributes
{
    private const int Algorithms = 0x11E;
    private const int OfParts = 0x40;
    private const int ListsParts = 0x80;
    private const int OfWholeObject = 0x200;

    /// <summary>MinIO gives a copy the lock of its source, even in a bucket that can have no locks.</summary>
    public static SourceLabels ToLabels(this XlVersion version, SourceBucket bucket) => new(
        MinioFiles.TagsOf(version.Headers),
        bucket.IsKnownUnlocked ? default : S3Objects.ToLock(
            version.Headers.GetValueOrDefault("x-amz-object-lock-mode"),
            version.Headers.GetValueOrDefault("x-amz-object-lock-retain-until-date"),
            version.Headers.GetValueOrDefault("x-amz-object-lock-legal-hold")));

    public static SourceObject ToObject(this XlVersion version, SourceBucket bucket, Stream content)
    {
        var (checksums, ofParts) = ReadChecksum(version.System.GetValueOrDefault(XlVersion.Internal + "crc").Bytes);
        var parts = version.Parts.Select(
            (part, at) => new PartSummary(at + 1, part.Bytes, ofParts.ElementAtOrDefault(at)));
        return new SourceObject(version.Headers, version.ToLabels(bucket), content)
        {
            Checksums = checksums,
            IsDecoded = true,
            Parts = version.Headers.GetValueOrDefault("etag", "").Contains('-') ? [.. parts] : [],
        };
    }

    private static (ObjectChecksum[] OfObject, string[] OfParts) ReadChecksum(ReadOnlyMemory<byte> stored)
    {
        using var reader = new BinaryReader(new MemoryStream(stored.ToArray()));
        try
        {
            return stored.IsEmpty ? ([], []) : ReadChecksum(reader);
        }
        catch (Exception fault) when (fault is FormatException or EndOfStreamException)
        {
            throw SourceException.Unreadable(XlVersion.UnknownFormat);
        }
    }

    private static (ObjectChecksum[] OfObject, string[] OfParts) ReadChecksum(BinaryReader reader)
    {
        int flags = reader.Read7BitEncodedInt();
        ChecksumAlgorithm algorithm = (flags & Algorithms) switch
        {
            0x2 => ChecksumAlgorithm.Sha256,
            0x4 => ChecksumAlgorithm.Sha1,
            0x8 => ChecksumAlgorithm.Crc32,
            0x10 => ChecksumAlgorithm.Crc32C,
            0x100 => ChecksumAlgorithm.Crc64Nvme,
            _ => throw new FormatException(),
        };
        string value = ReadDigest();
        int count = (flags & OfParts) == 0 ? 0 : reader.Read7BitEncodedInt();
        bool isComposite = count > 0 && (flags & OfWholeObject) == 0 && ChecksumAlgorithms.CanBeComposite(algorithm);
        List<string> parts = [];
        while ((flags & ListsParts) != 0 && parts.Count < count)
        {
            parts.Add(ReadDigest());
        }

        string name = ChecksumAlgorithms.Name(algorithm);
        return ([new ObjectChecksum(name, isComposite ? $"{value}-{count}" : value, isComposite)], [.. parts]);

        string ReadDigest()
        {
            byte[] digest = new byte[ChecksumAlgorithms.DigestSizeBytes(algorithm)];
            reader.BaseStream.ReadExactly(digest);
            return Convert.ToBase64String(digest);
        }
    }
}
