using System.Buffers;
using Ambry.Metadata;
using Ambry.Objects.Encryption;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// A range of an object's bytes, block by block. Every member is abstract, so a reader that wraps another cannot lose
/// a fast path by forgetting it. Not thread safe: one reader, one loop.
/// </summary>
public abstract class ObjectReader : IAsyncDisposable
{
    /// <summary>Reads content as it is stored.</summary>
    /// <param name="blob">Belongs to the new reader.</param>
    public static ObjectReader Of(IBlobReader blob) => new Plain(blob);

    /// <summary>Decrypts all stored bytes of a version.</summary>
    /// <param name="blob">Belongs to the new reader.</param>
    public static ObjectReader Decrypting(IBlobReader blob, ObjectVersion version, byte[] dataKey) =>
        new DecryptingReader(blob, EncryptedRange.Of(version, 0, version.SizeBytes), dataKey);

    /// <summary>The next verified block, valid until the next call; empty at the end.</summary>
    /// <exception cref="IOException">The rest is unreadable; the caller must abort its operation.</exception>
    public abstract ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token);

    /// <summary>The next block. Encrypted content is decrypted only about as far as the caller wants now.</summary>
    public abstract ValueTask<ReadOnlyMemory<byte>> ReadAsync(int wantedBytes, CancellationToken token);

    /// <summary>Decrypts the next whole frames straight into the output, which saves a copy.</summary>
    /// <returns>The bytes written; 0 if the caller must read a block instead, as for all plaintext.</returns>
    public abstract ValueTask<int> DecryptIntoAsync(IBufferWriter<byte> output, int bytesMax, CancellationToken token);

    /// <summary>As <see cref="IBlobReader.TryOffer"/>.</summary>
    public abstract bool TryOffer(int consumedBytes);

    public abstract ValueTask DisposeAsync();

    private sealed class Plain(IBlobReader blob) : ObjectReader
    {
        public override ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token) => blob.ReadAsync(token);

        public override ValueTask<ReadOnlyMemory<byte>> ReadAsync(int wantedBytes, CancellationToken token) =>
            blob.ReadAsync(token);

        public override ValueTask<int> DecryptIntoAsync(
            IBufferWriter<byte> output, int bytesMax, CancellationToken token) => default;

        public override bool TryOffer(int consumedBytes) => blob.TryOffer(consumedBytes);

        public override ValueTask DisposeAsync() => blob.DisposeAsync();
    }
}
