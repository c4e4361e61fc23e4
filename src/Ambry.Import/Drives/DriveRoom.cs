using Ambry.Disks;
using Ambry.Import.Planning;
using Ambry.Objects;

namespace Ambry.Import.Drives;

/// <summary>The space of one file system.</summary>
/// <param name="Drives">The roots of MinIO's drives on it.</param>
/// <param name="SizeBytes">Without the blocks that only root may use, as `df` counts.</param>
internal sealed record DiskRoom(IReadOnlyList<string> Drives, long SizeBytes, long FreeBytes, long ReserveBytes);

/// <summary>Decides how much of the reserve a copy may use.</summary>
internal enum CopyPurpose
{
    /// <summary>None of it.</summary>
    Bulk,

    /// <summary>Most of it, because it gives its space back.</summary>
    Freeing,

    /// <summary>All of it, because the reserve is for clients.</summary>
    Request,

    /// <summary>The part above the usual reserve, because deletions must not fill the disks.</summary>
    Undo,
}

/// <summary>Keeps copies from taking the space that clients need. Thread safe, under <c>_gate</c>.</summary>
/// <param name="reserveBytes">Of each disk; 0 for a tenth of it.</param>
internal sealed class DriveRoom(IReadOnlyList<string> paths, long reserveBytes, TimeProvider time)
{
    /// <summary>The freeing leaves this share of the reserve.</summary>
    public const int FreeingDivisor = 3;

    private const long UsualReserveBytesMax = 100L << 30;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private (string[] Datasets, string[] Drives)[]? _disks;
    private volatile SpaceVerdict? _verdict;
    private bool _hasChanged;
    private long _claimedBytes;
    private long _refusedAt;

    public bool IsPaused => Volatile.Read(ref _refusedAt) is not 0 and var at && time.GetElapsedTime(at) < 2 * Pause;

    /// <summary>The last judgement of a run; null before the first.</summary>
    public SpaceVerdict? Verdict
    {
        get => _verdict;
        set => _verdict = value;
    }

    /// <summary>The bytes that the store takes for each byte of a large object. A forecast corrects it.</summary>
    public double Expansion { get; set; } = Math.Min(paths.Count, 2);

    /// <summary>Whether a read may leave a copy. Reads alone must not fill a disk that cannot take them all.</summary>
    public bool HasSpare(long bytes) =>
        Verdict is { Copy.Fits: true } && Volatile.Read(ref _claimedBytes) + bytes < FindBytes(CopyPurpose.Bulk);

    /// <summary>Notes that a client may have changed what is left to copy.</summary>
    public void NoteChange() => Volatile.Write(ref _hasChanged, true);

    public bool TakeChange() => Interlocked.Exchange(ref _hasChanged, false);

    /// <summary>Leaves out a failed disk, which takes no copies. Blocks.</summary>
    public DiskRoom[] Look()
    {
        _disks ??=
        [
            .. from path in paths
               where Directory.Exists(Path.Join(path, Drive.System))
               let device = FolderDevice.Of(path)
               group (new PlainFolder(path).Root, device.Dataset) by device.Space into drives
               select (
                   drives.DistinctBy(drive => drive.Dataset).Select(drive => drive.Root).ToArray(),
                   drives.Select(drive => drive.Root).ToArray()),
        ];
        return [.. _disks.Select(one => TryLook(one.Datasets, one.Drives)).OfType<DiskRoom>()];
    }

    /// <summary>Runs a copy of so many bytes.</summary>
    /// <exception cref="StoreException">It does not fit beside those that run.</exception>
    public async Task<T> RunAsync<T>(long bytes, CopyPurpose purpose, Func<Task<T>> copy)
    {
        lock (_gate)
        {
            _claimedBytes += _claimedBytes + bytes < FindBytes(purpose)
                ? bytes
                : throw new StoreException(ObjectError.InsufficientCapacity);
        }

        try
        {
            return await copy();
        }
        finally
        {
            lock (_gate)
            {
                _claimedBytes -= bytes;
            }
        }
    }

    /// <summary>Repeats a step until it finds room.</summary>
    public async Task<T> AwaitAsync<T>(Func<Task<T>> step, CancellationToken token)
    {
        while (true)
        {
            try
            {
                return await step();
            }
            catch (StoreException fault) when (fault.Error == ObjectError.InsufficientCapacity)
            {
                Volatile.Write(ref _refusedAt, time.GetTimestamp());
                await Task.Delay(Pause, time, token);
            }
        }
    }

    private static long UsualReserveOf(long diskBytes) => Math.Min(diskBytes / 10, UsualReserveBytesMax);

    /// <summary>The content that still fits. A disk set spreads it evenly.</summary>
    private long FindBytes(CopyPurpose purpose)
    {
        DiskRoom[] disks = Look();
        long least = disks.Select(disk => disk.FreeBytes - purpose switch
        {
            CopyPurpose.Bulk => disk.ReserveBytes,
            CopyPurpose.Freeing => disk.ReserveBytes / FreeingDivisor,
            CopyPurpose.Undo => Math.Min(disk.ReserveBytes, UsualReserveOf(disk.SizeBytes)),
            _ => 0,
        }).DefaultIfEmpty().Min();
        return (long)(Math.Max(least, 0) * disks.Length / Expansion);
    }

    private DiskRoom? TryLook(string[] datasets, string[] drives)
    {
        try
        {
            (long total, long free, long used) = VolumeSpace.OfPool(datasets.Select(VolumeSpace.Of));
            long reserve = reserveBytes > 0 ? reserveBytes : UsualReserveOf(total);
            return new DiskRoom(drives, Math.Max(used + free, 1), free, reserve);
        }
        catch (Exception fault) when (Drive.IsFault(fault))
        {
            return null;
        }
    }
}
