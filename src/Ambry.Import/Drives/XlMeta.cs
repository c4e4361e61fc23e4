using System.Buffers.Binary;
using System.IO.Hashing;
using MessagePack;

namespace Ambry.Import.Drives;

/// <summary>A version in a file xl.meta, before its body is decoded.</summary>
/// <param name="Id">Null for the null version.</param>
internal sealed record XlEntry(string? Id, long Nanoseconds, bool IsMarker, Packed Body)
{
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(Nanoseconds, 0) / 1_000_000);
}

/// <summary>
/// Reads MinIO's file xl.meta. Layout: docs/formats.md, "MinIO's drives". Another version of the format is a
/// <see cref="NotSupportedException"/>; for damage see <see cref="Packed.IsMalformed"/>. Stateless.
/// </summary>
internal static class XlMeta
{
    public const string FileName = "xl.meta";

    /// <summary>Stands for the '/' at the end of a key.</summary>
    public const string FolderSuffix = "__XLDIR__";

    private const int HeadBytes = 13;
    private const int ChecksumBytes = 5;

    /// <summary>Over a kilobyte for each of the most versions that a key may have.</summary>
    private const int SectionBytesMax = 128 << 20;

    /// <summary>Such a version only records tiered content that MinIO has yet to remove.</summary>
    private const int FreeFlag = 1;

    public static string FolderOf(string key) => key is [.. var name, '/'] ? name + FolderSuffix : key;

    public static string KeyOf(string folder) =>
        folder.EndsWith(FolderSuffix, StringComparison.Ordinal) ? $"{folder[..^FolderSuffix.Length]}/" : folder;

    public static string? ToId(Packed value) => value.Bytes is not { Length: 16 } bytes
        ? throw new InvalidDataException()
        : bytes.Span.ContainsAnyExcept((byte)0) ? $"{new Guid(bytes.Span, bigEndian: true)}" : null;

    /// <summary>Verifies the versions, and leaves the stream at the inline content.</summary>
    /// <param name="needsBodies">False takes any form of the bodies, unverified, where MinIO serves them.</param>
    public static List<XlEntry> ReadEntries(Stream file, long fileBytes, bool needsBodies)
    {
        byte[] section = ReadSection(file, fileBytes);
        if ((needsBodies && ReadChecksum(file) != (uint)XxHash64.HashToUInt64(section))
            || Packed.Split(section) is not [var ofHeaders, var ofBodies, var count, .. var pairs]
            || pairs.Count != 2 * count.Number)
        {
            throw new InvalidDataException();
        }

        if (needsBodies && Math.Max(ofHeaders.Number, ofBodies.Number) > 3)
        {
            throw new NotSupportedException();
        }

        List<XlEntry> entries = [];
        foreach (Packed[] pair in pairs.Chunk(2))
        {
            if (new Packed(pair[0].Bytes).ToList() is not [var id, var time, _, var type, var flags, ..])
            {
                throw new NotSupportedException();
            }

            if ((flags.Number & FreeFlag) == 0)
            {
                entries.Add(new XlEntry(ToId(id), time.Number, IsMarker: type.Number == 2, new Packed(pair[1].Bytes)));
            }
        }

        return entries;
    }

    /// <summary>Finds the inline content of each version without reading it. Damage ends the result early.</summary>
    public static Dictionary<string, (long Offset, long Length)> LocateInline(Stream file, long offset)
    {
        Dictionary<string, (long, long)> found = [];
        byte[] window = new byte[64];
        int filled = 0;
        try
        {
            var reader = ReaderAt(offset);

            // The reader refuses a header whose content lies beyond the window.
            if (reader.ReadByte() != 1
                || MessagePackPrimitives.TryReadMapHeader(Rest(reader.BytesConsumed), out int count, out int header)
                    != DecodeResult.Success)
            {
                return found;
            }

            for (offset += reader.BytesConsumed + header; count > 0; count--)
            {
                reader = ReaderAt(offset);
                string name = reader.ReadString() ?? "";
                long at = reader.BytesConsumed;
                if (MessagePackPrimitives.TryReadBinHeader(Rest(at), out int length, out header)
                    != DecodeResult.Success)
                {
                    break;
                }

                found[name] = (offset + at + header, length);
                offset += at + header + length;
            }

            return found;
        }
        catch (Exception fault) when (Packed.IsMalformed(fault))
        {
            return found;
        }

        MessagePackReader ReaderAt(long position)
        {
            file.Position = position;
            filled = file.ReadAtLeast(window, window.Length, throwOnEndOfStream: false);
            return new(Rest(0));
        }

        ReadOnlySpan<byte> Rest(long consumed) => window.AsSpan((int)consumed..filled);
    }

    private static byte[] ReadSection(Stream file, long fileBytes)
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        file.ReadExactly(head);
        if (!head.StartsWith("XL2 \u0001\0\u0003\0"u8))
        {
            throw head.StartsWith("XL2 "u8) ? new NotSupportedException() : new InvalidDataException();
        }

        uint length = BinaryPrimitives.ReadUInt32BigEndian(head[^4..]);
        byte[] bytes = length <= Math.Min(fileBytes, SectionBytesMax)
            ? new byte[length]
            : throw new InvalidDataException();
        file.ReadExactly(bytes);
        return bytes;
    }

    private static long ReadChecksum(Stream file)
    {
        byte[] bytes = new byte[ChecksumBytes];
        file.ReadExactly(bytes);
        return new Packed(bytes).Number;
    }
}
