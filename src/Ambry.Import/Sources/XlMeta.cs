using Ambry.Metadata;

namespace Ambry.Import.Sources;

/// <summary>
/// Reads the headers of the versions in MinIO's xl.meta 1.3. After its signature the file is MessagePack: a binary with
/// two format numbers, a count, and two binaries for each version. The first is an array of the id, the time, a
/// signature, the type and flags. Pure.
/// </summary>
internal static class XlMeta
{
    private const int DeleteMarker = 2;

    /// <summary>Such a version only records tiered content that MinIO has yet to remove.</summary>
    private const int FreeFlag = 1;

    /// <exception cref="InvalidDataException">The file has another format.</exception>
    /// <exception cref="EndOfStreamException">The file is cut short.</exception>
    public static IEnumerable<(SourceVersion Version, long Nanoseconds)> Read(ObjectKey key, Stream file)
    {
        if (!ReadBytes(file, 8).AsSpan().SequenceEqual("XL2 \u0001\0\u0003\0"u8))
        {
            throw new InvalidDataException();
        }

        _ = (ReadNumber(file), ReadNumber(file), ReadNumber(file));
        for (long left = ReadNumber(file); left > 0; left--)
        {
            using var header = new MemoryStream(ReadBinary(file)) { Position = 1 };
            ReadBinary(file);
            (byte[] bytes, long nanoseconds, _) = (ReadBinary(header), ReadNumber(header), ReadBinary(header));
            (long type, long flags) = (ReadNumber(header), ReadNumber(header));
            Guid id = bytes.Length == 16 ? new Guid(bytes, bigEndian: true) : throw new InvalidDataException();
            var time = DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(nanoseconds, 0) / 1_000_000);
            if ((flags & FreeFlag) == 0)
            {
                var version = new SourceVersion(key, id == Guid.Empty ? null : $"{id}", 0, "", time);
                yield return (version with { IsMarker = type == DeleteMarker, IsHidden = true }, nanoseconds);
            }
        }
    }

    /// <summary>Reads an integer that is not negative, or the length of a binary.</summary>
    private static long ReadNumber(Stream file)
    {
        byte first = ReadBytes(file, 1)[0];
        int length = first switch
        {
            < 0x80 => 0,
            (>= 0xC4 and <= 0xC6) or (>= 0xCC and <= 0xD3) => 1 << (first & 3),
            _ => throw new InvalidDataException(),
        };
        return length == 0 ? first : ReadBytes(file, length).Aggregate(0L, (sum, next) => (sum << 8) | next);
    }

    private static byte[] ReadBinary(Stream file) => ReadBytes(file, ReadNumber(file));

    private static byte[] ReadBytes(Stream file, long count)
    {
        byte[] bytes = count is >= 0 and <= 4 << 20 ? new byte[count] : throw new InvalidDataException();
        file.ReadExactly(bytes);
        return bytes;
    }
}
