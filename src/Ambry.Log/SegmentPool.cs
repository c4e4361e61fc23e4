using System.Globalization;
using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// Empty preallocated files in <c>reserve/</c>. Together with the live segments they make up
/// <see cref="AppendLogOptions.ReserveBytes"/>. A new segment is a renamed pool file, and a dead segment returns to the
/// pool. Thread safe: names are guarded by <c>_gate</c>, and each file has one user.
/// </summary>
/// <remarks>
/// After a power cut, a file may be linked in both the pool and the log. That is harmless: a pool file is used only if
/// empty, and a segment gets its header only after its pool entry is durably removed.
/// </remarks>
internal sealed class SegmentPool(IDisk disk, string logFolder, AppendLogOptions options)
{
    public const string FolderName = "reserve";

    private readonly string _folder = $"{logFolder}/{FolderName}";
    private readonly Lock _gate = new();
    private readonly Queue<string> _free = [];
    private uint _next;

    /// <summary>The number of segments that the reserve covers, including live ones.</summary>
    public long Slots => options.ReserveBytes / options.SegmentBytes;

    /// <summary>Reserves missing space and frees any excess, or all of it if no reserve is configured.</summary>
    /// <exception cref="DiskFullException">The disk has too little space.</exception>
    public async ValueTask FillAsync(IReadOnlyList<LiveSegment> live)
    {
        if (Slots == 0 && disk.ListFiles(_folder).Count == 0)
        {
            return;
        }

        await disk.CallAsync(on => Fill(on, live));
        await disk.SyncDirectoryAsync(logFolder, CancellationToken.None);
        await disk.SyncDirectoryAsync(_folder, CancellationToken.None);
    }

    /// <summary>Durably moves an empty, preallocated file into the log. Returns false if the pool is empty.</summary>
    public async ValueTask<bool> TryTakeAsync(string path)
    {
        string? free;
        lock (_gate)
        {
            if (!_free.TryDequeue(out free))
            {
                return false;
            }
        }

        using (IDiskFile file = disk.Open(free, create: false))
        {
            // Until the truncation is synced, a power cut may restore the previous segment's bytes.
            await file.SyncAsync(CancellationToken.None);
        }

        disk.Rename(free, path);
        // Must precede writing the segment's header: see the class remarks.
        await disk.SyncDirectoryAsync(logFolder, CancellationToken.None);
        await disk.SyncDirectoryAsync(_folder, CancellationToken.None);
        return true;
    }

    /// <summary>
    /// Returns a dead segment's file to the pool, or returns false if the reserve is already complete. The file's space
    /// is briefly available to other writers.
    /// </summary>
    public bool TryReturn(IDisk on, string path, int liveSegments)
    {
        string name;
        lock (_gate)
        {
            if (_free.Count + liveSegments >= Slots)
            {
                return false;
            }

            name = NextName();
        }

        on.Rename(path, name);
        Empty(on, name);
        lock (_gate)
        {
            _free.Enqueue(name);
        }

        return true;
    }

    private void Fill(IDisk on, IReadOnlyList<LiveSegment> live)
    {
        on.CreateDirectory(_folder);
        long wanted = Math.Max(0, Slots - live.Count);
        foreach (string name in on.ListFiles(_folder))
        {
            uint.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out uint number);
            _next = Math.Max(_next, number + 1);
            if (_free.Count >= wanted || !IsEmpty(on, $"{_folder}/{name}"))
            {
                on.Delete($"{_folder}/{name}");
            }
            else
            {
                _free.Enqueue($"{_folder}/{name}");
            }
        }

        if (Slots > 0)
        {
            Reserve(on, live, wanted);
        }
    }

    private void Reserve(IDisk on, IReadOnlyList<LiveSegment> live, long wanted)
    {
        try
        {
            // A compacted segment may have given space back when there was no reserve.
            foreach (LiveSegment one in live)
            {
                one.Segment.File.Preallocate(one.Segment.SizeBytes);
            }

            foreach (string name in _free)
            {
                Empty(on, name);
            }

            while (_free.Count < wanted)
            {
                string name = NextName();
                Empty(on, name);
                _free.Enqueue(name);
            }
        }
        catch (DiskFullException full)
        {
            throw new DiskFullException(
                $"{disk.Name} has no room for the {options.ReserveBytes} bytes that {logFolder} is to reserve: "
                + full.Message,
                full);
        }
    }

    private string NextName() => $"{_folder}/{(_next++).ToString(CultureInfo.InvariantCulture)}";

    /// <summary>Leaves either an empty, preallocated file or no file.</summary>
    private void Empty(IDisk on, string path)
    {
        bool done = false;
        try
        {
            using IDiskFile file = on.Open(path, create: true);
            if (file.LengthBytes > 0)
            {
                file.Truncate(0);
            }

            file.Preallocate(options.SegmentBytes);
            done = true;
        }
        finally
        {
            if (!done)
            {
                on.Delete(path);
            }
        }
    }

    private static bool IsEmpty(IDisk on, string path)
    {
        using IDiskFile file = on.Open(path, create: false);
        return file.LengthBytes == 0;
    }
}
