using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.Protocol;

namespace Ambry.Gateway.Replication;

/// <summary>Reads stored parts one after the other. One reader at a time.</summary>
internal sealed class JoinedParts(IObjectStore store, OperationCall call, IEnumerable<StoredObject> parts)
    : ForwardStream
{
    private readonly Queue<StoredObject> _left = new(parts.Where(part => part.Version.SizeBytes > 0));
    private Stream _open = Null;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int count;
        while ((count = await _open.ReadAsync(buffer, cancellationToken)) == 0 && !buffer.IsEmpty
            && _left.TryDequeue(out StoredObject? part))
        {
            await Interlocked.Exchange(ref _open, Null).DisposeAsync();
            long size = part.Version.SizeBytes;
            var opened = await store.OpenReadAsync(part, 0, size, cancellationToken);
            _open = new ObjectReaderStream(opened.Require(call), size, hashes: null);
        }

        return count;
    }

    public override ValueTask DisposeAsync() => _open.DisposeAsync();
}
