using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Store;

/// <summary>
/// Written once, at a store's creation: its partition and a unique incarnation id, which identifies tokens of a
/// replaced replica. Layout: docs/formats.md. Immutable.
/// </summary>
internal readonly record struct StoreDescriptor(PartitionId Partition, Guid Incarnation, long CreatedAtMillis)
{
    public const int EncodedLength = 44;
    public const string FileName = "store.descriptor";

    private const ushort FullVersion = 1;

    /// <summary>Earlier releases refuse this version, and so never serve a fragment as a blob.</summary>
    private const ushort FragmentVersion = 2;
    private const int ChecksumOffset = EncodedLength - sizeof(uint);

    private static ReadOnlySpan<byte> Magic => "AMBRYSTO"u8;

    /// <summary>Null for a store of whole blobs.</summary>
    public FragmentId? Fragment { get; init; }

    public static bool TryRead(ReadOnlySpan<byte> source, out StoreDescriptor descriptor)
    {
        descriptor = default;
        if (source.Length != EncodedLength || !source.StartsWith(Magic)
            || !TryReadFragment(source, out FragmentId? fragment)
            || ReadChecksum(source) != Crc32C.Compute(source[..ChecksumOffset]))
        {
            return false;
        }

        descriptor = new StoreDescriptor(
            new PartitionId(BinaryPrimitives.ReadUInt32LittleEndian(source[12..])),
            new Guid(source.Slice(16, 16), bigEndian: true),
            BinaryPrimitives.ReadInt64LittleEndian(source[32..]))
        {
            Fragment = fragment,
        };
        return true;
    }

    private static bool TryReadFragment(ReadOnlySpan<byte> source, out FragmentId? fragment)
    {
        ushort version = BinaryPrimitives.ReadUInt16LittleEndian(source[8..]);
        fragment = version == FragmentVersion
            ? new FragmentId(new ErasureCode(source[10] >> 4, source[10] & 0x0F), source[11])
            : null;
        return fragment?.IsValid ?? (version == FullVersion && source[10] == 0 && source[11] == 0);
    }

    private static uint ReadChecksum(ReadOnlySpan<byte> source) =>
        BinaryPrimitives.ReadUInt32LittleEndian(source[ChecksumOffset..]);

    public void Write(Span<byte> destination)
    {
        Magic.CopyTo(destination);
        BinaryPrimitives.WriteUInt16LittleEndian(destination[8..], Fragment is null ? FullVersion : FragmentVersion);
        FragmentId fragment = Fragment.GetValueOrDefault();
        destination[10] = (byte)((fragment.Code.Data << 4) | fragment.Code.Parity);
        destination[11] = (byte)fragment.Number;
        BinaryPrimitives.WriteUInt32LittleEndian(destination[12..], Partition.Value);
        Incarnation.TryWriteBytes(destination.Slice(16, 16), bigEndian: true, out _);
        BinaryPrimitives.WriteInt64LittleEndian(destination[32..], CreatedAtMillis);
        uint checksum = Crc32C.Compute(destination[..ChecksumOffset]);
        BinaryPrimitives.WriteUInt32LittleEndian(destination[ChecksumOffset..], checksum);
    }

    /// <summary>Returns null if there is no descriptor.</summary>
    /// <exception cref="StoreFormatException">The descriptor exists but is unreadable.</exception>
    public static async ValueTask<StoreDescriptor?> ReadAsync(IDisk disk, string folder, CancellationToken token)
    {
        string path = $"{folder}/{FileName}";
        if (!disk.FileExists(path))
        {
            return null;
        }

        byte[] bytes = new byte[EncodedLength + 1];
        using IDiskFile file = disk.Open(path, create: false);
        int read = await file.ReadAsync(0, bytes, token);
        return TryRead(bytes.AsSpan(0, read), out StoreDescriptor descriptor)
            ? descriptor
            : throw new StoreFormatException(
                $"The descriptor of the store in '{folder}' is damaged or of a newer version.")
            {
                IsDamage = read <= EncodedLength
                    && ReadChecksum(bytes) != Crc32C.Compute(bytes.AsSpan(0, ChecksumOffset)),
            };
    }

    /// <summary>When it returns, the descriptor is durable; a crash before leaves none.</summary>
    public ValueTask WriteAsync(IDisk disk, string folder, CancellationToken token)
    {
        byte[] bytes = new byte[EncodedLength];
        Write(bytes);
        return disk.WriteAtomicAsync($"{folder}/{FileName}", bytes, token);
    }
}
