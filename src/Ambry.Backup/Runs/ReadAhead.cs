using System.Buffers;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Backup.Runs;

/// <summary>The whole content of a small version, read before its turn. Disposal returns its buffer.</summary>
internal sealed class ReadAhead(int length) : IBlobReader
{
    private byte[]? _buffer = ArrayPool<byte>.Shared.Rent(length);
    private bool _isRead;

    /// <summary>Returns null for a fault of the content, which the read in its turn meets again.</summary>
    public static async Task<ReadAhead?> TryReadAsync(
        IBlobRouter router, BlobId blob, int length, CancellationToken token)
    {
        var ahead = new ReadAhead(length);
        int count = 0;
        try
        {
            await using IBlobReader? reader =
                (await router.OpenReadAsync(blob, 0, length, ReadScope.IncludeDeleted, token)).Reader;
            while (count < length && reader is not null && await reader.ReadAsync(token) is { IsEmpty: false } block)
            {
                block.CopyTo(ahead._buffer.AsMemory(count));
                count += block.Length;
            }
        }
        catch (Exception fault) when (fault is BlobReadException or OperationCanceledException)
        {
            count = -1;
        }

        if (count == length)
        {
            return ahead;
        }

        await ahead.DisposeAsync();
        return null;
    }

    public ValueTask<ReadOnlyMemory<byte>> ReadAsync(CancellationToken token)
    {
        ReadOnlyMemory<byte> block = _buffer.AsMemory(0, _isRead ? 0 : length);
        _isRead = true;
        return new(block);
    }

    public ValueTask DisposeAsync()
    {
        if (_buffer is { } buffer)
        {
            _buffer = null;
            ArrayPool<byte>.Shared.Return(buffer);
        }

        return default;
    }
}
