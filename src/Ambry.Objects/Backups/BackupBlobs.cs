using System.IO.Compression;
using System.IO.Pipelines;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;

namespace Ambry.Objects.Backups;

/// <summary>
/// Stores backups of the metadata store as compressed blobs. Their container belongs to the S3 gateway's account, which
/// the handle API cannot reach, and is not the container of objects, so scans and rebuilds of every release leave them
/// alone. The root blob is written last, so a backup that has one is complete. Thread safe.
/// </summary>
public sealed class BackupBlobs(IBlobRouter router)
{
    private const ushort Container = 2;

    /// <summary>Whether a blob is a backup or a chunk of one.</summary>
    public static bool Contains(BlobId id) => id.Account == ObjectStore.Account && id.Container == Container;

    /// <summary>Opens a backup in the format of a backup file. The caller disposes the stream.</summary>
    /// <exception cref="BlobReadException">The blob cannot be read. The stream's reads throw it too.</exception>
    public async ValueTask<Stream> OpenAsync(BlobId blob, CancellationToken token)
    {
        var opened = await router.OpenReadAsync(blob, 0, long.MaxValue, ReadScope.Live, token);
        return opened.Reader is { } reader
            ? new GZipStream(new BlobReaderStream(reader), CompressionMode.Decompress)
            : throw new BlobReadException(opened.Error, $"Its blob cannot be read: {opened.Error}.");
    }

    /// <summary>Deletes a backup or a chunk; returns false if that must be repeated.</summary>
    public async ValueTask<bool> TryDeleteAsync(BlobId blob, CancellationToken token)
    {
        Invariant.Check(Contains(blob), "Only a backup is deleted as one.");
        return await router.DeleteAsync(blob, DeleteScope.Unused, token) is RouterError.None or RouterError.NotFound;
    }

    /// <summary>Reads a backup to its end, which verifies the checksums of its content.</summary>
    internal async ValueTask<RouterError> CheckAsync(BlobId blob, CancellationToken token)
    {
        try
        {
            await using Stream content = await OpenAsync(blob, token);
            await content.CopyToAsync(Stream.Null, token);
            return RouterError.None;
        }
        catch (BlobReadException fault)
        {
            return fault.Error;
        }
        catch (InvalidDataException)
        {
            return RouterError.Corrupt;
        }
    }

    /// <summary>Takes a backup. It is durable on a quorum on return.</summary>
    /// <exception cref="IOException">A shard cannot be read, or the data nodes refuse the blob.</exception>
    internal async ValueTask<(StoredBackup Backup, BackupSummary Summary)> WriteAsync(
        IMetadataBackup source, BackupLabel label, CancellationToken token)
    {
        var pipe = new Pipe();
        BackupSummary summary = default;
        var options = new PutBlobOptions(ObjectStore.Account, Container, default)
        {
            // A backup must outlive the fast disks, which hold most of the metadata replicas.
            Placement = BlobPlacement.Slow,
            DescribeChunks = label.Encode,
            Describe = () => (label with { Items = summary.Items }).Encode(),
        };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task writing = FillAsync();
        try
        {
            var put = await router.PutAsync(options, pipe.Reader.AsStream(), token);
            return put.Error == RouterError.None
                ? (new StoredBackup(label with { Items = summary.Items }, put.Id.ToString(), put.SizeBytes), summary)
                : throw new IOException(Explain(put.Error));
        }
        finally
        {
            stop.Cancel();
            await pipe.Reader.CompleteAsync();
            await writing;
        }

        async Task FillAsync()
        {
            try
            {
                await using (var zip = new GZipStream(pipe.Writer.AsStream(leaveOpen: true), CompressionLevel.Fastest))
                {
                    summary = await source.BackupAsync(zip, name: null, stop.Token);
                }

                await pipe.Writer.CompleteAsync();
            }
            catch (Exception fault)
            {
                // The put rethrows it, and writes no root blob.
                await pipe.Writer.CompleteAsync(fault);
            }
        }
    }

    private static string Explain(RouterError error) => error switch
    {
        RouterError.InsufficientCapacity => "The data disks have no room for it: free space or add partitions.",
        RouterError.Unavailable => "Too few data nodes accept it: see 'ambryctl cluster show'.",
        _ => $"The data nodes did not store it: {error}.",
    };
}
