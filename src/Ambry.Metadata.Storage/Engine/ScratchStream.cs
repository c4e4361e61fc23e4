using System.Buffers;

namespace Ambry.Metadata.Storage.Engine;

/// <summary>
/// LiteDB's log, deliberately kept in memory only: the node log is authoritative, and LiteDB's log pages have no
/// checksum. Checkpoints bound its size and return its chunks to the pool that all shards share. LiteDB writes it from
/// its own task, but only through a locking wrapper.
/// </summary>
internal sealed class ScratchStream : Stream
{
    private const int ChunkBytes = 128 << 10;
    private readonly List<byte[]> _chunks = [];
    private long _length;

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => true;

    public override long Length => Interlocked.Read(ref _length);

    public override long Position { get; set; }

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        var wanted = (int)Math.Min(count, Math.Max(0, Length - Position));
        for (var done = 0; done < wanted;)
        {
            var chunk = Chunk(wanted - done);
            chunk.CopyTo(buffer.AsSpan(offset + done));
            done += chunk.Length;
            Position += chunk.Length;
        }

        return wanted;
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        while (_chunks.Count * (long)ChunkBytes < Position + count)
        {
            _chunks.Add(ArrayPool<byte>.Shared.Rent(ChunkBytes));
        }

        for (var done = 0; done < count;)
        {
            var chunk = Chunk(count - done);
            buffer.AsSpan(offset + done, chunk.Length).CopyTo(chunk);
            done += chunk.Length;
            Position += chunk.Length;
        }

        Interlocked.Exchange(ref _length, Math.Max(_length, Position));
    }

    public override long Seek(long offset, SeekOrigin origin) => Position = origin switch
    {
        SeekOrigin.Begin => offset,
        SeekOrigin.Current => Position + offset,
        _ => Length + offset,
    };

    public override void SetLength(long value)
    {
        Interlocked.Exchange(ref _length, value);
        while ((_chunks.Count - 1) * (long)ChunkBytes >= value && _chunks.Count > 0)
        {
            ArrayPool<byte>.Shared.Return(_chunks[^1]);
            _chunks.RemoveAt(_chunks.Count - 1);
        }
    }

    /// <summary>The bytes at the position, to the end of their chunk or <paramref name="atMost"/>.</summary>
    private Span<byte> Chunk(int atMost)
    {
        var (chunk, start) = Math.DivRem(Position, ChunkBytes);
        return _chunks[(int)chunk].AsSpan((int)start, (int)Math.Min(atMost, ChunkBytes - start));
    }
}
