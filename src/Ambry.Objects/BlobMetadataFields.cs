using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Ambry.Metadata;

namespace Ambry.Objects;

/// <summary>The field encodings of blob metadata. Pure.</summary>
internal static class BlobMetadataFields
{
    /// <summary>The metadata store's limit.</summary>
    private const int MaxItems = 512;

    private static readonly long TimeMin = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();
    private static readonly long TimeMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    public static bool TryToTime(long millis, out DateTimeOffset time)
    {
        bool isTime = millis >= TimeMin && millis <= TimeMax;
        time = isTime ? DateTimeOffset.FromUnixTimeMilliseconds(millis) : default;
        return isTime;
    }

    public static void WriteBytes(ArrayBufferWriter<byte> output, ReadOnlySpan<byte> value)
    {
        Span<byte> target = output.GetSpan(value.Length + 2);
        BinaryPrimitives.WriteUInt16LittleEndian(target, checked((ushort)value.Length));
        value.CopyTo(target[2..]);
        output.Advance(value.Length + 2);
    }

    public static void WriteText(ArrayBufferWriter<byte> output, string value)
    {
        int length = Encoding.UTF8.GetByteCount(value);
        WriteCount(output, length);
        output.Advance(Encoding.UTF8.GetBytes(value, output.GetSpan(length)));
    }

    public static void WriteItems(ArrayBufferWriter<byte> output, IReadOnlyList<KeyValuePair<string, string>> items)
    {
        WriteCount(output, items.Count);
        for (int i = 0; i < items.Count; i++)
        {
            WriteText(output, items[i].Key);
            WriteText(output, items[i].Value);
        }
    }

    public static void WriteChecksums(ArrayBufferWriter<byte> output, IReadOnlyList<ObjectChecksum> checksums)
    {
        WriteCount(output, checksums.Count);
        foreach (var checksum in checksums)
        {
            WriteText(output, checksum.Algorithm);
            WriteText(output, checksum.Value);
            output.GetSpan(1)[0] = checksum.IsComposite ? (byte)1 : (byte)0;
            output.Advance(1);
        }
    }

    public static bool TryReadBytes(ReadOnlyMemory<byte> source, ref int at, out ReadOnlyMemory<byte> value)
    {
        value = default;
        if (source.Length - at < 2)
        {
            return false;
        }

        int length = BinaryPrimitives.ReadUInt16LittleEndian(source.Span[at..]);
        if (source.Length - at - 2 < length)
        {
            return false;
        }

        value = source.Slice(at + 2, length);
        at += 2 + length;
        return true;
    }

    public static bool TryReadText(ReadOnlyMemory<byte> source, ref int at, out string value)
    {
        bool read = TryReadBytes(source, ref at, out var bytes);
        value = read ? Encoding.UTF8.GetString(bytes.Span) : "";
        return read;
    }

    public static bool TryReadItems(
        ReadOnlyMemory<byte> source, ref int at, out List<KeyValuePair<string, string>> items)
    {
        items = [];
        if (!TryReadCount(source, ref at, out int count))
        {
            return false;
        }

        for (int i = 0; i < count; i++)
        {
            if (!TryReadText(source, ref at, out string name) || !TryReadText(source, ref at, out string value))
            {
                return false;
            }

            items.Add(KeyValuePair.Create(name, value));
        }

        return true;
    }

    public static bool TryReadChecksums(ReadOnlyMemory<byte> source, ref int at, out List<ObjectChecksum> checksums)
    {
        checksums = [];
        if (!TryReadCount(source, ref at, out int count))
        {
            return false;
        }

        for (int i = 0; i < count; i++)
        {
            if (!TryReadText(source, ref at, out string algorithm) || !TryReadText(source, ref at, out string value)
                || at >= source.Length || source.Span[at] > 1)
            {
                return false;
            }

            checksums.Add(new ObjectChecksum(algorithm, value, source.Span[at] == 1));
            at++;
        }

        return true;
    }

    private static void WriteCount(ArrayBufferWriter<byte> output, int count)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(output.GetSpan(2), checked((ushort)count));
        output.Advance(2);
    }

    private static bool TryReadCount(ReadOnlyMemory<byte> source, ref int at, out int count)
    {
        count = 0;
        if (source.Length - at < 2)
        {
            return false;
        }

        count = BinaryPrimitives.ReadUInt16LittleEndian(source.Span[at..]);
        at += 2;
        return count <= MaxItems;
    }
}
