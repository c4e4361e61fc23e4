using Ambry.Protocol;

namespace Ambry.Objects.Backups;

/// <summary>Reads the parts of a backup one after another. One caller at a time.</summary>
internal sealed class BackupPartsStream(BackupBlobs blobs, Queue<BlobId> parts) : ForwardStream
{
    private Stream _part = Null;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int read;
        while ((read = await _part.ReadAsync(buffer, cancellationToken)) == 0 && !buffer.IsEmpty && parts.Count > 0)
        {
            await _part.DisposeAsync();
            _part = await blobs.OpenAsync(parts.Dequeue(), cancellationToken);
        }

        return read;
    }

    public override async ValueTask DisposeAsync()
    {
        await _part.DisposeAsync();
        await base.DisposeAsync();
    }
}
