using System.IO.Compression;
using System.IO.Pipelines;
using System.Text.Json;
using Ambry.Metadata;
using Ambry.Router;

namespace Ambry.Objects.Backups;

/// <summary>
/// Compresses a backup into one blob, or into a blob for each shard and a list of them. Without
/// <see cref="CompleteAsync"/> it writes no root blob. One caller at a time.
/// </summary>
internal sealed class BackupUpload(IBlobRouter router, BackupLabel label, bool isByShard, CancellationToken token)
    : Stream, IBackupParts
{
    private readonly List<StoredBackup> _parts = [];
    private (Pipe Pipe, GZipStream Zip, Task<StoredBackup> Put)? _open;
    private long _items;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        (_open ??= Begin()).Zip.WriteAsync(buffer, cancellationToken);

    public async ValueTask EndPartAsync()
    {
        if (isByShard)
        {
            _parts.Add(await EndBlobAsync());
        }
    }

    /// <summary>The backup is durable on a quorum on return.</summary>
    public async ValueTask<StoredBackup> CompleteAsync(long items)
    {
        _items = items;
        _parts.Add(await EndBlobAsync());
        if (!isByShard)
        {
            return _parts[0];
        }

        string[] ids = [.. _parts.Select(part => part.Blob)];
        using var list = new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(ids, WorkJson.Default.StringArray));
        return await PutAsync(list, label with { PartBytes = _parts.Sum(part => part.SizeBytes) });
    }

    public override async ValueTask DisposeAsync()
    {
        if (_open is var (pipe, _, put))
        {
            // The put rethrows this, and writes no root blob.
            await pipe.Writer.CompleteAsync(new IOException("The backup was abandoned."));
            try
            {
                await put;
            }
            catch (Exception fault) when (fault is IOException or OperationCanceledException)
            {
                // The caller has the fault that ended the backup.
                _open = null;
            }
        }

        await base.DisposeAsync();
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private static string Explain(RouterError error) => error switch
    {
        RouterError.InsufficientCapacity => "The data disks have no room for it: free space or add partitions.",
        RouterError.Unavailable => "Too few data nodes accept it: see 'ambryctl cluster show'.",
        _ => $"The data nodes did not store it: {error}.",
    };

    private (Pipe Pipe, GZipStream Zip, Task<StoredBackup> Put) Begin()
    {
        var pipe = new Pipe();
        return (pipe, new GZipStream(pipe.Writer.AsStream(leaveOpen: true), CompressionLevel.Fastest), DrainAsync());

        async Task<StoredBackup> DrainAsync()
        {
            try
            {
                var stored = await PutAsync(pipe.Reader.AsStream(), label with { IsPart = isByShard });
                await pipe.Reader.CompleteAsync();
                return stored;
            }
            catch (Exception fault)
            {
                // The next write rethrows it.
                await pipe.Reader.CompleteAsync(fault);
                throw;
            }
        }
    }

    private async ValueTask<StoredBackup> EndBlobAsync()
    {
        var (pipe, zip, put) = _open ??= Begin();
        await zip.DisposeAsync();
        await pipe.Writer.CompleteAsync();
        _open = null;
        return await put;
    }

    private async ValueTask<StoredBackup> PutAsync(Stream content, BackupLabel own)
    {
        var options = new PutBlobOptions(ObjectStore.Account, BackupBlobs.Container, default)
        {
            // A backup must outlive the fast disks, which hold most of the metadata replicas.
            Placement = BlobPlacement.Slow,
            DescribeChunks = label.Encode,
            Describe = () => (own with { Items = _items }).Encode(),
        };
        var put = await router.PutAsync(options, content, token);
        return put.Error == RouterError.None
            ? new StoredBackup(own with { Items = _items }, put.Id.ToString(), put.SizeBytes + own.PartBytes)
            : throw new IOException(Explain(put.Error));
    }
}
