using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Ambry.Protocol;

namespace Ambry.Coding;

/// <summary>
/// Precedes the user metadata of a stored fragment. It holds the checksums of all fragments, so any one header can
/// check what a decoder computes. Layout: docs/formats.md. Immutable; owns its memory.
/// </summary>
public sealed class FragmentHeader
{
    /// <summary>The bytes of a fragment that one checksum covers.</summary>
    public const int BlockBytes = 64 * 1024;

    private const byte Version = 1;

    private const int FixedBytes = 8;

    private readonly byte[] _checksums;

    internal FragmentHeader(FragmentId fragment, int blobBytes, byte[] checksums)
    {
        Fragment = fragment;
        BlobBytes = blobBytes;
        _checksums = checksums;
    }

    /// <summary>The fragment that this header was stored with.</summary>
    public FragmentId Fragment { get; }

    public ErasureCode Code => Fragment.Code;

    /// <summary>The size of the blob, without padding.</summary>
    public int BlobBytes { get; }

    public int FragmentBytes => Code.FragmentBytes(BlobBytes);

    /// <summary>The size of the stored header. The blob's user metadata follows it.</summary>
    public int Length => FixedBytes + _checksums.Length;

    /// <summary>Reads the header at the start of a fragment's stored user metadata.</summary>
    public static bool TryRead(ReadOnlySpan<byte> stored, [NotNullWhen(true)] out FragmentHeader? header)
    {
        header = null;
        if (stored.Length < FixedBytes || stored[0] != Version)
        {
            return false;
        }

        var fragment = new FragmentId(new ErasureCode(stored[1], stored[2]), stored[3]);
        int blobBytes = BinaryPrimitives.ReadInt32LittleEndian(stored[4..]);
        if (!fragment.IsValid || blobBytes is < 0 or > BlobLimits.MaxContentBytes
            || stored.Length < FixedBytes + ChecksumBytes(fragment.Code, blobBytes))
        {
            return false;
        }

        header = new FragmentHeader(
            fragment, blobBytes, stored.Slice(FixedBytes, ChecksumBytes(fragment.Code, blobBytes)).ToArray());
        return true;
    }

    /// <summary>Whether both headers belong to the same content under the same code.</summary>
    public bool DescribesSameBlob(FragmentHeader other) =>
        Code == other.Code && BlobBytes == other.BlobBytes && _checksums.AsSpan().SequenceEqual(other._checksums);

    /// <summary>The user metadata to store with any fragment of the blob: its header, then the blob's own.</summary>
    public byte[] ToStoredMetadata(int number, ReadOnlySpan<byte> userMetadata)
    {
        Invariant.Check(new FragmentId(Code, number).IsValid);
        byte[] stored = new byte[Length + userMetadata.Length];
        (stored[0], stored[1], stored[2], stored[3]) = (Version, (byte)Code.Data, (byte)Code.Parity, (byte)number);
        BinaryPrimitives.WriteInt32LittleEndian(stored.AsSpan(4), BlobBytes);
        _checksums.CopyTo(stored, FixedBytes);
        userMetadata.CopyTo(stored.AsSpan(Length));
        return stored;
    }

    /// <summary>
    /// Whether a range lies within a fragment and each whole block in it has its checksum. A fragment's last block may
    /// be short.
    /// </summary>
    public bool Matches(int number, int offset, ReadOnlySpan<byte> bytes)
    {
        int end = offset + bytes.Length;
        for (int block = BlocksOf(offset); block * BlockBytes < end && end <= FragmentBytes; block++)
        {
            int start = block * BlockBytes;
            int length = Math.Min(BlockBytes, FragmentBytes - start);
            uint expected = BinaryPrimitives.ReadUInt32LittleEndian(
                _checksums.AsSpan(ChecksumOffset(FragmentBytes, number, block)));
            if (start + length <= end && Crc32C.Compute(bytes.Slice(start - offset, length)) != expected)
            {
                return false;
            }
        }

        return end <= FragmentBytes;
    }

    /// <summary>Widens a range of a fragment to whole blocks.</summary>
    public (int Start, int End) ToWholeBlocks(int start, int end) =>
        (start - (start % BlockBytes), Math.Min(BlocksOf(end) * BlockBytes, FragmentBytes));

    internal static int ChecksumBytes(ErasureCode code, int blobBytes) =>
        ChecksumOffset(code.FragmentBytes(blobBytes), code.Width, 0);

    internal static int ChecksumOffset(int fragmentBytes, int number, int block) =>
        ((number * BlocksOf(fragmentBytes)) + block) * sizeof(uint);

    private static int BlocksOf(int bytes) => (bytes + BlockBytes - 1) / BlockBytes;
}
