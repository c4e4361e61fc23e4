using Ambry.Disks;
using Ambry.Objects;

namespace Ambry.Import.Drives;

/// <summary>Keeps copies from taking the space that clients need. Thread safe, under <c>_gate</c>.</summary>
/// <param name="reserveBytes">Of each disk; 0 for a tenth of it.</param>
internal sealed class DriveRoom(IReadOnlyList<string> paths, long reserveBytes, TimeProvider time)
{
    private const long UsualReserveBytesMax = 100L << 30;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private DriveInfo[]? _disks;
    private long _claimedBytes;
    private long _refusedAt;

    public bool IsPaused => Volatile.Read(ref _refusedAt) is not 0 and var at && time.GetElapsedTime(at) < 2 * Pause;

    /// <summary>The content that still fits. A disk set stores about twice as much, evenly.</summary>
    /// <param name="isFreeing">Such a copy gives its space back, so it may use most of the reserve.</param>
    public long FindBytes(bool isFreeing)
    {
        _disks ??=
        [
            .. paths.Where(path => Directory.Exists(Path.Join(path, Drive.System)))
                .DistinctBy(path => FolderDevice.Of(path).Space).Select(path => new DriveInfo(path)),
        ];
        return (_disks.Min(disk => FindBytes(disk, isFreeing)) ?? 0) * _disks.Length / Math.Min(paths.Count, 2);
    }

    /// <summary>Runs a copy of so many bytes.</summary>
    /// <exception cref="StoreException">It does not fit beside those that run.</exception>
    public async Task<T> RunAsync<T>(long bytes, bool isFreeing, Func<Task<T>> copy)
    {
        lock (_gate)
        {
            _claimedBytes += _claimedBytes + bytes < FindBytes(isFreeing)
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

    private long? FindBytes(DriveInfo disk, bool isFreeing)
    {
        try
        {
            long reserve = reserveBytes > 0 ? reserveBytes : Math.Min(disk.TotalSize / 10, UsualReserveBytesMax);
            return Math.Max(disk.AvailableFreeSpace - (isFreeing ? reserve / 3 : reserve), 0);
        }
        catch (Exception fault) when (Drive.IsFault(fault))
        {
            // A failed disk takes no copies.
            return null;
        }
    }
}
