using System.Security.Cryptography;
using Ambry.S3.Checksums;

namespace Ambry.S3.Payload;

/// <summary>
/// Signed chunks of one length that wait to be hashed together. Only their signatures form a chain; their hashes are
/// independent. Not thread safe.
/// </summary>
internal sealed class ChunkBatch(ChunkSignatures signatures)
{
    /// <summary>The system hashes fewer chunks one by one in the same time.</summary>
    public const int ChunksMin = 3;

    private const int HexSize = ChunkSignatures.HexSize;
    private const int DigestSize = SHA256.HashSizeInBytes;

    private readonly ReadOnlyMemory<byte>[] _chunks = new ReadOnlyMemory<byte>[Sha256Vectors.Lanes];
    private readonly byte[] _provided = new byte[Sha256Vectors.Lanes * HexSize];
    private int _count;

    public bool IsFull => _count == _chunks.Length;

    /// <summary>The chunk must stay unchanged until <see cref="Verify"/>.</summary>
    public void Add(ReadOnlyMemory<byte> chunk, ReadOnlySpan<byte> signature)
    {
        signature.CopyTo(_provided.AsSpan(_count * HexSize));
        _chunks[_count++] = chunk;
    }

    /// <summary>Verifies the chunks in their order, and forgets them.</summary>
    /// <exception cref="Errors.S3Exception">A signature does not match.</exception>
    public void Verify()
    {
        Span<byte> digests = stackalloc byte[Sha256Vectors.Lanes * DigestSize];
        Sha256Vectors.Hash(_chunks.AsSpan(0, _count), digests);
        for (int at = 0; at < _count; at++)
        {
            signatures.VerifyChunk(digests.Slice(at * DigestSize, DigestSize), _provided.AsSpan(at * HexSize, HexSize));
        }

        _count = 0;
        Array.Clear(_chunks);
    }
}
