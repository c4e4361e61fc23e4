using System.IO.Compression;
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
    internal const ushort Container = 2;

    /// <summary>Whether a blob is a backup or a chunk of one.</summary>
    public static bool Contains(BlobId id) => id.Account == ObjectStore.Account && id.Container == Container;

    /// <summary>Opens a backup in the format of a backup file. The caller disposes the stream.</summary>
    /// <exception cref="BlobReadException">The blob cannot be read. The stream's reads throw it too.</exception>
    public async ValueTask<Stream> OpenAsync(BlobId blob, CancellationToken token) =>
        await ReadListAsync(blob, token) is [_, ..] parts
            ? new BackupPartsStream(this, new(parts))
            : new GZipStream(await OpenStoredAsync(blob, token), CompressionMode.Decompress);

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
        IMetadataBackup source, BackupLabel label, bool isByShard, CancellationToken token)
    {
        await using var upload = new BackupUpload(router, label, isByShard, token);
        BackupSummary summary = await source.BackupAsync(upload, name: null, token);
        return (await upload.CompleteAsync(summary.Items), summary);
    }

    /// <summary>Deletes the parts that a blob lists. Corrupt and NotFound mean that they are not known.</summary>
    internal async ValueTask<RouterError> DeletePartsAsync(BlobId blob, CancellationToken token)
    {
        try
        {
            foreach (BlobId part in await ReadListAsync(blob, token))
            {
                if (!await TryDeleteAsync(part, token))
                {
                    return RouterError.Unavailable;
                }
            }

            return RouterError.None;
        }
        catch (BlobReadException fault)
        {
            return fault.Error;
        }
    }

    private static BlobReadException Unreadable(RouterError error) => new(error, $"Its blob cannot be read: {error}.");

    private async ValueTask<Stream> OpenStoredAsync(BlobId blob, CancellationToken token)
    {
        var opened = await router.OpenReadAsync(blob, 0, long.MaxValue, ReadScope.Live, token);
        return new BlobReaderStream(opened.Reader ?? throw Unreadable(opened.Error));
    }

    /// <summary>Returns nothing for a blob that is no list.</summary>
    private async ValueTask<BlobId[]> ReadListAsync(BlobId blob, CancellationToken token)
    {
        var read = await router.GetPropertiesAsync(blob, token);
        if (read.Error != RouterError.None)
        {
            throw Unreadable(read.Error);
        }

        if (BackupLabel.TryDecode(read.UserMetadata) is not { PartBytes: > 0 })
        {
            return [];
        }

        await using Stream stored = await OpenStoredAsync(blob, token);
        byte[] list = new byte[read.Properties!.SizeBytes];
        await stored.ReadExactlyAsync(list, token);
        return Array.ConvertAll(
            WorkJson.TryRead(list, WorkJson.Default.StringArray) ?? throw Unreadable(RouterError.Corrupt),
            text => BlobId.TryParse(text, out var id) && Contains(id) ? id : throw Unreadable(RouterError.Corrupt));
    }
}
