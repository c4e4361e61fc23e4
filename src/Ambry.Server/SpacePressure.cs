using Ambry.Store;

namespace Ambry.Server;

/// <summary>
/// Compares the puts to one disk with its room. If they would fill it before deleted content can be compacted, the disk
/// is short of space, and puts are delayed so that the room lasts. See ADR 0116. Thread safe, under <c>_gate</c>.
/// </summary>
internal sealed class SpacePressure(HostedDisk disk, MaintenanceOptions options, TimeProvider time)
{
    /// <summary>Puts may take this share of the room at once, so that a burst is no shortage.</summary>
    private const double BurstShare = 0.125;

    /// <summary>A disk that refuses uploads for this many horizons needs more than the largest buckets keep.</summary>
    private const int FullHorizonsMax = 3;

    /// <summary>With less room, a few tails that roll together fill the disk at any rate of puts.</summary>
    private const int RoomSegmentsMin = 6;

    /// <summary>For a blob's way through the garbage queue, and for a round of compaction.</summary>
    private static readonly TimeSpan ReclaimTime = TimeSpan.FromSeconds(3);

    /// <summary>A pause of the deletes or delays this much longer than the horizon ends a shortage.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(10);

    /// <summary>Delays cannot bridge a longer retention.</summary>
    private static readonly TimeSpan HorizonMax = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();
    private bool _isUpdating;
    private TimeSpan _updatedAt;
    private TimeSpan _due = TimeSpan.MinValue;
    private TimeSpan _shortUntil;
    private TimeSpan _deletesUntil;
    private TimeSpan? _fullSince;
    private long _roomBytes;
    private long _deletedBytes;

    // The content on this disk that undo keeps. To its stores, those blobs are live.
    private long _keptBytes;

    // The bytes put since the last update, and those that no delete has matched yet.
    private long _putBytes;
    private long _unmatchedBytes;

    // 0 while puts are not limited.
    private double _bytesPerSecond;

    /// <summary>Called with the bytes that clients have replaced since the last call.</summary>
    public Action<long>? Overwritten { get; set; }

    /// <summary>Whether a put had to wait recently, or overwrites have left next to no room.</summary>
    public bool IsShort
    {
        get
        {
            lock (_gate)
            {
                return Now < _shortUntil;
            }
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>The least time from an overwrite until its space is free.</summary>
    private TimeSpan Horizon => ReclaimTime
        + TimeSpan.FromTicks(Math.Min(options.DeletedRetention.Ticks, options.DeletedRetentionMin.Ticks));

    /// <summary>Null while the disk has no running store.</summary>
    public DiskRoom? Room => RunningStores() is [_, ..] stores ? DiskRoom.Of(disk, stores) : null;

    /// <summary>Counts the content that undo keeps as deleted.</summary>
    /// <param name="share">Its share of the stored bytes.</param>
    /// <param name="isGrowing">Whether objects were removed since the last call.</param>
    /// <returns>Whether it matters beside the room, and the share of the stored bytes that need not yield.</returns>
    public (bool Matters, double SparedShare) NoteKept(double share, bool isGrowing)
    {
        BlobStore[] stores = RunningStores();
        long used = stores.Sum(store => store.UsedBytes);
        long kept = (long)(share * used);
        bool isFull = disk.Health.State == DiskState.Full;
        bool staysFull;
        lock (_gate)
        {
            _keptBytes = kept;
            _deletesUntil = isGrowing ? Now + Horizon + Linger : _deletesUntil;
            _fullSince = isFull ? _fullSince ?? Now : null;
            staysFull = Now - _fullSince > FullHorizonsMax * Horizon;
        }

        if (stores.Length == 0)
        {
            return (false, 0);
        }

        var room = DiskRoom.Of(disk, stores);
        long deleted = disk.Snapshots?.HoldsSpace == true ? 0 : stores.Sum(store => store.Deleted.HeldBytes);
        long spared = staysFull ? 0 : room.SparedBytes(kept + deleted, isFull);
        return (kept > room.Bytes * DiskRoom.NegligibleShare, (double)spared / Math.Max(1, used));
    }

    /// <summary>Counts a put and returns how long it must wait.</summary>
    public TimeSpan Charge(int bytes)
    {
        if (options.PutDelayMax == TimeSpan.Zero)
        {
            return TimeSpan.Zero;
        }

        TimeSpan now = Now;
        TimeSpan delay;
        bool updates;
        lock (_gate)
        {
            _putBytes += bytes;
            updates = !_isUpdating && (now - _updatedAt >= UpdateInterval || _putBytes > _roomBytes / 32);
            _isUpdating |= updates;
            delay = _bytesPerSecond > 0 && now < _deletesUntil ? ScheduleLocked(bytes, now) : TimeSpan.Zero;
        }

        if (updates)
        {
            _ = UpdateAsync();
        }

        return delay;
    }

    private TimeSpan ScheduleLocked(int bytes, TimeSpan now)
    {
        TimeSpan earliest = now - (Horizon * BurstShare);
        long due = Math.Max(_due.Ticks, earliest.Ticks) + TimeSpan.FromSeconds(bytes / _bytesPerSecond).Ticks;
        _due = TimeSpan.FromTicks(Math.Min(due, (now + options.PutDelayMax).Ticks));
        if (_due <= now)
        {
            return TimeSpan.Zero;
        }

        _shortUntil = now + Horizon + Linger;
        return _due - now;
    }

    private async Task UpdateAsync()
    {
        try
        {
            await disk.MeasureAsync();
            BlobStore[] stores = RunningStores();
            long overwritten = stores.Length == 0 ? 0 : Update(stores);
            Overwritten?.Invoke(overwritten);
        }
        finally
        {
            lock (_gate)
            {
                (_isUpdating, _updatedAt) = (false, Now);
            }
        }
    }

    private BlobStore[] RunningStores() =>
        [.. disk.Replicas.Where(r => r.IsRunning).Select(r => r.Store).OfType<BlobStore>()];

    /// <summary>Sets the rate of puts, and returns the bytes that were overwritten.</summary>
    private long Update(BlobStore[] stores)
    {
        // Free space changes by whole segments, and the tails still have room when it is used up.
        long segment = stores.Max(store => store.SegmentBytes);
        long room = Math.Max(DiskRoom.Of(disk, stores).Bytes, segment);
        long deleted = stores.Sum(store => store.Deleted.TotalBytes);

        // A disk that fills with live data gains nothing from a delay.
        long held = stores.Sum(store => store.Deleted.HeldBytes) + Interlocked.Read(ref _keptBytes);
        bool isLimited = held > room / 2 && Horizon <= HorizonMax;
        lock (_gate)
        {
            long overwritten = Math.Clamp(deleted - _deletedBytes, 0, _unmatchedBytes + _putBytes);
            _unmatchedBytes = Math.Min(_unmatchedBytes + _putBytes - overwritten, 8 * _putBytes);
            if (deleted > _deletedBytes)
            {
                _deletesUntil = Now + Horizon + Linger;
            }

            if (isLimited && room < RoomSegmentsMin * segment && _deletesUntil > _shortUntil)
            {
                _shortUntil = _deletesUntil;
            }

            _bytesPerSecond = isLimited && disk.Health.State == DiskState.Healthy ? room / Horizon.TotalSeconds : 0;
            (_roomBytes, _deletedBytes, _putBytes) = (room, deleted, 0);
            return overwritten;
        }
    }
}
