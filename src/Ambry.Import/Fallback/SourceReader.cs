using System.Buffers;
using Ambry.Objects;

namespace Ambry.Import.Fallback;

/// <summary>A range of an object that is still at its source. It owns the stream. One reader.</summary>
internal sealed class SourceReader(Stream content, long length) : ObjectReader
{
    private const int BlockBytes = 64 * 1024;

    private readonly byte[] _block = new byte[Math.Min(BlockBytes, length)];
    private long _left = length;

    /// <summary>Keeps the source's files until the reader is disposed.</summary>
    public IDisposable? Lease { get; init; }

    public override async ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
    {
        Memory<byte> block = _block.AsMemory(0, (int)Math.Min(_block.Length, _left));
        await content.ReadExactlyAsync(block, token);
        _left -= block.Length;
        return block;
    }

    public override ValueTask<ReadOnlyMemory<byte>> ReadAsync(int wantedBytes, CancellationToken token) =>
        ReadAsync(token);

    public override ValueTask<int> DecryptIntoAsync(
        IBufferWriter<byte> output, int bytesMax, CancellationToken token) =>
        default;

    public override bool TryOffer(int consumedBytes) => false;

    public override ValueTask DisposeAsync()
    {
        Lease?.Dispose();
        return content.DisposeAsync();
    }
}
