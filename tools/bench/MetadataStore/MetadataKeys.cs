using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Bench.MetadataStore;

/// <summary>
/// The test keys, ordered by number, a thousand per folder. Each has the metadata of an uploaded photograph.
/// </summary>
internal static class MetadataKeys
{
    public const int InFolder = 1000;

    public static readonly byte[] Root = "photos/"u8.ToArray();

    private static readonly DateTimeOffset Written = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static ObjectKey Of(long number) => new(Encoding.UTF8.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"photos/{number / InFolder:d6}/image-{number % InFolder:d4}.jpg")));

    /// <summary>A key in a nonexistent folder.</summary>
    public static ObjectKey Absent(long number) => new(Encoding.UTF8.GetBytes(string.Create(
        CultureInfo.InvariantCulture, $"photos/{number / InFolder:d6}/image-{number % InFolder:d4}.png")));

    /// <summary>Permutes the numbers below a count, so that a tree gets no locality.</summary>
    public static long Scatter(long step, long count) => (long)((ulong)step * 2_654_435_761UL % (ulong)count);

    public static ObjectVersion Version(long number)
    {
        var id = IdOf(number);
        return new ObjectVersion
        {
            ReferenceId = id,
            Blob = new BlobReference(new BlobId(new(1), 1, 1, new PartitionId(1), BlobKind.Simple, id)),
            SizeBytes = 100_000 + (number % 1_000_000),
            ETag = id.ToString("N"),
            LastModified = Written.AddSeconds(number),
            Owner = "0123456789abcdef",
            Headers = [KeyValuePair.Create("Content-Type", "image/jpeg")],
        };
    }

    private static Guid IdOf(long number)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, (ulong)number * 0x9E3779B97F4A7C15UL);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], ((ulong)number + 1) * 0xD6E8FEB86659FD93UL);
        return new Guid(bytes);
    }
}
