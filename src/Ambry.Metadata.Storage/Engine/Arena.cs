using System.Runtime.InteropServices;
using Ambry.Protocol;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// Up to 2 GiB of small pieces in a few large arrays, so that the garbage collector has no objects to trace. An address
/// is the number of a chunk and an offset in it, and is never 0. One thread allocates at a time. Any thread may use an
/// address that it got from a volatile read.
/// </summary>
internal sealed class Arena
{
    public const int ChunkBytes = 1 << OffsetBits;

    private const int OffsetBits = 16;

    private readonly ArrayTable _chunks = new();
    private int _next;
    private int _freeBytes;

    /// <summary>Returns the address of zeroed bytes, aligned for a word.</summary>
    /// <param name="bytes">At most a chunk.</param>
    public int Allocate(int bytes)
    {
        bytes = (bytes + sizeof(int) - 1) & -sizeof(int);
        if (bytes > _freeBytes)
        {
            int chunk = _chunks.Add(new byte[ChunkBytes]);
            Invariant.Check(bytes <= ChunkBytes && chunk < int.MaxValue >> OffsetBits);
            (_next, _freeBytes) = (chunk << OffsetBits, ChunkBytes);
        }

        _freeBytes -= bytes;
        _next += bytes;
        return _next - bytes;
    }

    public ref int Word(int address) => ref MemoryMarshal.AsRef<int>(Span(address, sizeof(int)));

    /// <summary>An empty range may begin at the end of the last chunk, which is no address.</summary>
    public Span<byte> Span(int address, int length) =>
        length == 0 ? [] : _chunks[address >> OffsetBits].AsSpan(address & (ChunkBytes - 1), length);

    /// <summary>As <see cref="Span"/>. The result keeps its whole chunk alive.</summary>
    public ReadOnlyMemory<byte> Memory(int address, int length) => length == 0
        ? ReadOnlyMemory<byte>.Empty
        : _chunks[address >> OffsetBits].AsMemory(address & (ChunkBytes - 1), length);
}
