using System.Buffers.Binary;
using Ambry.Protocol;

namespace Ambry.Objects;

/// <summary>
/// Ids of references that are added before their key is committed: those of copies and renames. They are version 7
/// UUIDs (RFC 9562), so they carry their creation time, and end in a checksum that distinguishes them from random ids.
/// A crash can leave a reference without a key; its id shows whether the key may still be committed. Layout:
/// docs/formats.md, "Metadata: keys and values of a shard".
/// </summary>
internal static class SharingId
{
    /// <summary>The commit deadline after an id's creation. By then a copy has only metadata operations left.</summary>
    public static readonly TimeSpan CommitWithin = TimeSpan.FromMinutes(10);

    private const int Bytes = 16;
    private const int CheckAt = 14;

    public static Guid Create(IIdSource ids, DateTimeOffset now)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        ids.NextId().TryWriteBytes(bytes, bigEndian: true, out _);
        long milliseconds = now.ToUnixTimeMilliseconds();
        BinaryPrimitives.WriteUInt16BigEndian(bytes, (ushort)(milliseconds >> 32));
        BinaryPrimitives.WriteUInt32BigEndian(bytes[2..], (uint)milliseconds);
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x70);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        BinaryPrimitives.WriteUInt16BigEndian(bytes[CheckAt..], Check(bytes));
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>Null for an id of another kind.</summary>
    public static DateTimeOffset? MadeAt(Guid id)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        id.TryWriteBytes(bytes, bigEndian: true, out _);
        if (bytes[6] >> 4 != 7 || bytes[8] >> 6 != 2
            || BinaryPrimitives.ReadUInt16BigEndian(bytes[CheckAt..]) != Check(bytes))
        {
            return null;
        }

        long milliseconds = ((long)BinaryPrimitives.ReadUInt16BigEndian(bytes) << 32)
            | BinaryPrimitives.ReadUInt32BigEndian(bytes[2..]);
        return milliseconds <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(milliseconds)
            : null;
    }

    /// <summary>CRC-16/CCITT-FALSE of the preceding bytes.</summary>
    private static ushort Check(ReadOnlySpan<byte> bytes)
    {
        int sum = 0xFFFF;
        foreach (byte value in bytes[..CheckAt])
        {
            sum ^= value << 8;
            for (int bit = 0; bit < 8; bit++)
            {
                sum = (sum & 0x8000) != 0 ? (sum << 1) ^ 0x1021 : sum << 1;
            }
        }

        return (ushort)sum;
    }
}
