using System.Buffers;
using Ambry.Objects.Encryption;
using Ambry.Router;

namespace Ambry.Objects;

/// <summary>
/// A range of an object's bytes, block by block. Not thread safe: one reader, one loop.
/// </summary>
public sealed class ObjectReader : IAsyncDisposable
{
    private readonly IBlobReader _blob;

    /// <param name="blob">Belongs to the new reader.</param>
    public ObjectReader(IBlobReader blob)
    {
        _blob = blob;
    }

    /// <summary>The next verified block, valid until the next call; empty at the end.</summary>
    /// <exception cref="IOException">The rest is unreadable; the caller must abort its operation.</exception>
    public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token) => _blob.ReadAsync(token);

    /// <summary>The next block. Encrypted content is decrypted only about as far as the caller wants now.</summary>
    public ValueTask<ReadOnlyMemory<byte>> ReadAsync(int wantedBytes, CancellationToken token) =>
        _blob is DecryptingReader decrypting ? decrypting.ReadAsync(wantedBytes, token) : _blob.ReadAsync(token);

    /// <summary>Decrypts the next whole frames straight into the output, which saves a copy.</summary>
    /// <returns>The bytes written; 0 if the caller must read a block instead, as for all plaintext.</returns>
    public ValueTask<int> DecryptIntoAsync(IBufferWriter<byte> output, int bytesMax, CancellationToken token) =>
        _blob is DecryptingReader decrypting ? decrypting.DecryptIntoAsync(output, bytesMax, token) : default;

    /// <summary>As <see cref="IBlobReader.TryOffer"/>.</summary>
    public bool TryOffer(int consumedBytes) => _blob.TryOffer(consumedBytes);

    public ValueTask DisposeAsync() => _blob.DisposeAsync();
}
