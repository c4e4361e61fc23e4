using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Backups;

/// <summary>A blob as a stream for asynchronous reads. It owns the reader. One caller at a time.</summary>
internal sealed class BlobReaderStream(IBlobReader reader) : ForwardStream
{
    private ReadOnlyMemory<byte> _block;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_block.IsEmpty)
        {
            _block = await reader.ReadAsync(cancellationToken);
        }

        int count = Math.Min(buffer.Length, _block.Length);
        _block[..count].CopyTo(buffer);
        _block = _block[count..];
        return count;
    }

    public override async ValueTask DisposeAsync()
    {
        await reader.DisposeAsync();
        await base.DisposeAsync();
    }
}
