using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace Ambry.Store.Index;

/// <summary>
/// The blocked Bloom filter of an index file. All 16 bits of an id are in one 64-byte block, so a probe costs one cache
/// line and two instructions. At 36 bits per entry the false positive rate is 1 in 400,000, so a look-up over a hundred
/// files still reads one page. Filled by one writer, then immutable.
/// </summary>
internal readonly struct BloomFilter
{
    public const int BlockBytes = 64;

    /// <summary>Bits that an entry sets, at most.</summary>
    public const int BitsSet = 16;

    private const int BitsPerEntry = 36;

    private readonly byte[] _bytes;
    private readonly int _start;
    private readonly uint _blocks;

    /// <param name="bytes">Made by <see cref="Allocate"/>.</param>
    /// <param name="start">The offset returned with the bytes.</param>
    public BloomFilter(byte[] bytes, int start, int blocks)
    {
        _bytes = bytes;
        _start = start;
        _blocks = (uint)blocks;
    }

    /// <summary>Stands in for a filter that is not in memory.</summary>
    public static BloomFilter OfEverything { get; } = new([.. Enumerable.Repeat(byte.MaxValue, BlockBytes)], 0, 1);

    public Span<byte> Bytes => _bytes.AsSpan(_start, (int)_blocks * BlockBytes);

    public static BloomFilter Create(int blocks)
    {
        (byte[] bytes, int start) = Allocate(blocks * BlockBytes);
        return new BloomFilter(bytes, start, blocks);
    }

    public static BloomFilter CopyOf(ReadOnlySpan<byte> bytes)
    {
        BloomFilter filter = Create(bytes.Length / BlockBytes);
        bytes.CopyTo(filter.Bytes);
        return filter;
    }

    /// <summary>The number of an id's block. It rises with the hash.</summary>
    public static int BlockNumberOf(in BloomKey key, uint blocks) => (int)Math.BigMul(key.Hash, (ulong)blocks, out _);

    public static int BlocksFor(int entries) =>
        Math.Max(1, (int)((((long)entries * BitsPerEntry) + (BlockBytes * 8) - 1) / (BlockBytes * 8)));

    /// <summary>
    /// Allocates a pinned, zeroed array and returns it with the offset that aligns blocks to cache lines.
    /// </summary>
    public static (byte[] Bytes, int Start) Allocate(int length)
    {
        byte[] bytes = GC.AllocateArray<byte>(length + BlockBytes - 1, pinned: true);
        nint address = Marshal.UnsafeAddrOfPinnedArrayElement(bytes, 0);
        return (bytes, (int)(-address & (BlockBytes - 1)));
    }

    public void Add(in BloomKey key)
    {
        Span<byte> block = _bytes.AsSpan(BlockOf(key), BlockBytes);
        (Vector512.Create<byte>(block).AsUInt64() | key.Bits).AsByte().CopyTo(block);
    }

    public bool MayContain(in BloomKey key)
    {
        Vector512<ulong> block = Vector512.Create<byte>(_bytes.AsSpan(BlockOf(key), BlockBytes)).AsUInt64();
        return Vector512.AndNot(key.Bits, block) == Vector512<ulong>.Zero;
    }

    private int BlockOf(in BloomKey key) => _start + (BlockNumberOf(key, _blocks) * BlockBytes);
}
