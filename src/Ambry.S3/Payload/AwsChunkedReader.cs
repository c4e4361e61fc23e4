using System.Buffers;
using Ambry.S3.Auth;
using Ambry.S3.Checksums;

namespace Ambry.S3.Payload;

/// <summary>
/// Decodes aws-chunked. A chunk's last bytes are returned only after its signature is verified. Line length is limited,
/// but chunk size only by the declared body length: chunks are hashed incrementally, and some SDKs send the whole body
/// as one. Chunk bytes go from the inner stream directly to the caller, except those buffered while reading a line.
/// </summary>
internal sealed class AwsChunkedReader : BodyReader
{
    private const int BufferBytes = 4 * 1024;

    // The longest checksum and a signature take 210 bytes; the rest is room for extra lines.
    private const int TrailerBytesMax = 4 * 1024;

    private readonly Stream _inner;
    private readonly long _lengthBytes;
    private readonly bool _hasTrailer;
    private readonly ChunkSignatures? _signatures;
    private readonly ChunkTrailers _trailers;
    private readonly byte[] _signature = new byte[ChunkSignatures.HexSize];

    private byte[]? _buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
    private int _start;
    private int _end;
    private Expect _expect = Expect.ChunkHeader;
    private ChunkBatch? _batch;
    private long _chunkSize;
    private long _chunkRest;
    private long _lengthRest;
    private int _trailerBytes;
    private bool _hasSkippedBlankLine;

    public AwsChunkedReader(Stream inner, BodyHead head, S3Authentication authentication)
    {
        _inner = inner;
        _lengthBytes = head.LengthBytes ?? throw new ArgumentException("A framed body has a length.", nameof(head));
        _lengthRest = _lengthBytes;
        var kind = authentication.PayloadKind;
        _hasTrailer = kind is PayloadKind.StreamingSignedTrailer or PayloadKind.StreamingUnsignedTrailer;
        _signatures = kind == PayloadKind.StreamingUnsignedTrailer ? null : new ChunkSignatures(authentication);
        _trailers = new ChunkTrailers(head.HasTrailingChecksum ? head.Algorithm : null, _signatures);
    }

    private enum Expect
    {
        ChunkHeader,
        ChunkBytes,
        ChunkEnd,
        Trailer,
        End,
    }

    /// <summary>Needs <see cref="Sha256Vectors.IsSupported"/>.</summary>
    public bool HashesInLanes { get; init; } = Sha256Vectors.IsFaster;

    public override string? TrailingChecksum => _trailers.Checksum;

    private ReadOnlySpan<byte> Buffered => _buffer.AsSpan(_start, _end - _start);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        while (_expect != Expect.End)
        {
            if (_expect == Expect.ChunkBytes)
            {
                return await (StartsBatch(buffer.Length)
                    ? ReadBatchAsync(buffer, cancellationToken)
                    : ReadAndHashAsync(buffer, cancellationToken));
            }

            if (!TryReadLine())
            {
                await FillAsync(cancellationToken);
            }
        }

        await SkipRestAsync(cancellationToken);
        return 0;
    }

    public override void Dispose()
    {
        _signatures?.Dispose();
        if (_buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = null;
        }
    }

    private bool StartsBatch(int roomBytes) =>
        _signatures is not null
        && _chunkRest == _chunkSize
        && _chunkSize % Sha256Vectors.BlockBytes == 0
        && Math.Min(roomBytes, _lengthRest) / _chunkSize >= ChunkBatch.ChunksMin
        && HashesInLanes;

    // Reads whole chunks while they have one size. It stops before the header of the last, empty chunk, whose signature
    // needs those of the batch.
    private async ValueTask<int> ReadBatchAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        _batch ??= new ChunkBatch(_signatures!);
        var (size, read) = ((int)_chunkSize, 0);
        while (_chunkSize == size && !_batch.IsFull && Math.Min(buffer.Length - read, _lengthRest) >= size)
        {
            if (_expect == Expect.ChunkBytes)
            {
                while (_chunkRest > 0)
                {
                    read += await ReadChunkBytesAsync(buffer[read..], cancellationToken);
                }

                _batch.Add(buffer.Slice(read - size, size), _signature);
            }
            else if (!TryReadLine())
            {
                await FillAsync(cancellationToken);
            }
        }

        _batch.Verify();
        return read;
    }

    private async ValueTask<int> ReadAndHashAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var read = await ReadChunkBytesAsync(buffer, cancellationToken);
        _signatures?.Append(buffer.Span[..read]);
        if (_chunkRest == 0)
        {
            _signatures?.VerifyChunk(_signature);
        }

        return read;
    }

    private async ValueTask<int> ReadChunkBytesAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        buffer = buffer[..(int)Math.Min(buffer.Length, _chunkRest)];
        int read;
        if (_start != _end)
        {
            read = Math.Min(buffer.Length, _end - _start);
            Buffered[..read].CopyTo(buffer.Span);
            _start += read;
        }
        else
        {
            read = await _inner.ReadAsync(buffer, cancellationToken);
        }

        if (read == 0)
        {
            throw BodyErrors.BrokenFraming();
        }

        _chunkRest -= read;
        _lengthRest -= read;
        if (_chunkRest == 0)
        {
            _expect = Expect.ChunkEnd;
        }

        return read;
    }

    // AWS ignores bytes after a trailer. Without a checksum they could be lost content, and are rejected.
    private async ValueTask SkipRestAsync(CancellationToken cancellationToken)
    {
        var count = _end - _start;
        do
        {
            CountTrailerBytes(count == 0 || _trailers.Checksum is not null ? count : throw BodyErrors.BrokenFraming());
            count = await _inner.ReadAsync(_buffer, cancellationToken);
        }
        while (count != 0);
    }

    private void CountTrailerBytes(int count)
    {
        _trailerBytes += count;
        if (_trailerBytes > TrailerBytesMax)
        {
            throw BodyErrors.BrokenFraming();
        }
    }

    private async ValueTask FillAsync(CancellationToken cancellationToken)
    {
        var kept = Buffered;
        kept.CopyTo(_buffer);
        _end = kept.Length;
        _start = 0;
        var read = await _inner.ReadAsync(_buffer.AsMemory(_end), cancellationToken);
        if (read == 0)
        {
            // Some clients leave out the empty line that ends the trailer.
            EndTrailer(isWhole: _end == 0 && _expect == Expect.Trailer && (_trailers.IsWhole || _trailers.IsEmpty));
            return;
        }

        _end += read;
    }

    // False when the line is still incomplete.
    private bool TryReadLine()
    {
        var length = Buffered.IndexOf("\r\n"u8);
        var lengthMax = _expect == Expect.Trailer ? BufferBytes / 2 : ChunkHeader.LengthMax;
        if (length > lengthMax || (length < 0 && Buffered.Length > lengthMax + 1))
        {
            throw BodyErrors.BrokenFraming();
        }

        if (length < 0)
        {
            return false;
        }

        var line = Buffered[..length];
        _start += length + 2;
        switch (_expect)
        {
            case Expect.ChunkHeader:
                BeginChunk(line);
                break;
            case Expect.ChunkEnd:
                _expect = line.IsEmpty ? Expect.ChunkHeader : throw BodyErrors.BrokenFraming();
                break;
            default:
                CountTrailerBytes(length + 2);
                ReadTrailer(line);
                break;
        }

        return true;
    }

    private void BeginChunk(ReadOnlySpan<byte> line)
    {
        if (!ChunkHeader.TryParse(line, _signatures is not null, out var size, out var signature))
        {
            throw BodyErrors.BrokenFraming();
        }

        if (size > _lengthRest || (size == 0 && _lengthRest != 0))
        {
            throw BodyErrors.TooShortOrLong(_lengthBytes, (Int128)_lengthBytes - _lengthRest + size);
        }

        if (size != 0)
        {
            signature.CopyTo(_signature);
            (_chunkSize, _chunkRest) = (size, size);
            _expect = Expect.ChunkBytes;
            return;
        }

        _signatures?.VerifyChunk(signature);
        _expect = Expect.Trailer;
    }

    // An empty line ends the trailer. Some clients send one before it as well, to end the last chunk.
    private void ReadTrailer(ReadOnlySpan<byte> line)
    {
        if (!line.IsEmpty)
        {
            _trailers.Read(_hasTrailer ? line : throw BodyErrors.BrokenFraming());
            return;
        }

        if (_trailers.IsAwaited && _trailers.IsEmpty && !_hasSkippedBlankLine)
        {
            _hasSkippedBlankLine = true;
            return;
        }

        EndTrailer(isWhole: true);
    }

    private void EndTrailer(bool isWhole)
    {
        if (!isWhole)
        {
            throw BodyErrors.BrokenFraming();
        }

        _trailers.Finish();
        _expect = Expect.End;
    }
}
