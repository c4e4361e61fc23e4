using Ambry.Disks;

namespace Ambry.Log;

/// <summary>Creates segments so that a crash leaves either no segment or a whole header.</summary>
internal static class SegmentFiles
{
    /// <summary>Creates a segment. Its header and directory entry are durable on return.</summary>
    /// <exception cref="DiskFullException">The disk is full. No header was written, so the log can continue in its
    /// tail.</exception>
    public static async ValueTask<LogSegment> CreateAsync(
        IDisk disk,
        string folder,
        SegmentHeader header,
        bool preallocate,
        SegmentPool? pool,
        CancellationToken token)
    {
        LogSegment segment = await CreateOrLeaveNothingAsync(disk, folder, header, preallocate, pool);
        bool created = false;
        try
        {
            var bytes = new byte[SegmentHeader.Bytes];
            header.Write(bytes);
            await CommitHeaderAsync(disk, folder, segment.File, bytes, token);
            created = true;
            return segment;
        }
        finally
        {
            if (!created)
            {
                segment.Release();
            }
        }
    }

    /// <summary>Creates a segment's file without a header and without syncing.</summary>
    /// <exception cref="DiskFullException">There is no room.</exception>
    public static async ValueTask<LogSegment> CreateBareAsync(
        IDisk disk, string folder, SegmentHeader header, bool preallocate, SegmentPool? pool)
    {
        string path = $"{folder}/{LogSegment.FileName(header.Number)}";
        bool isReserved = pool is not null && await pool.TryTakeAsync(path);
        IDiskFile file = disk.Open(path, create: true);
        bool created = false;
        try
        {
            if (!isReserved)
            {
                // Discards any content left by an earlier attempt.
                file.Truncate(0);
            }

            if (preallocate)
            {
                file.Preallocate(header.SizeBytes);
            }

            created = true;
            return new LogSegment(header, path, file);
        }
        finally
        {
            if (!created)
            {
                file.Dispose();
            }
        }
    }

    private static async ValueTask<LogSegment> CreateOrLeaveNothingAsync(
        IDisk disk, string folder, SegmentHeader header, bool preallocate, SegmentPool? pool)
    {
        try
        {
            return await CreateBareAsync(disk, folder, header, preallocate, pool);
        }
        catch (DiskFullException)
        {
            // A failed allocation may have consumed all free space, which other writers need.
            disk.Delete($"{folder}/{LogSegment.FileName(header.Number)}");
            throw;
        }
    }

    // Treats a full disk like any other fault, also in the folder sync: the header may be on disk, with a first LSN
    // that would then be assigned in the previous segment.
    private static async ValueTask CommitHeaderAsync(
        IDisk disk, string folder, IDiskFile file, ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        try
        {
            await file.WriteAsync(0, [bytes], token);
            // The header is synced before any record, so a bad header followed by zeros proves an unfinished creation.
            await file.SyncAsync(token);
            // The directory entry is synced before any record is acknowledged.
            await disk.SyncDirectoryAsync(folder, token);
        }
        catch (DiskFullException full)
        {
            throw new IOException(full.Message, full);
        }
    }
}
