namespace Ambry.Server;

/// <summary>
/// Finds out from the free space alone whether compaction returns any, on a file system that hides its snapshots. See
/// ADR 0153. Not thread safe.
/// </summary>
internal sealed class SpaceBalance(TimeProvider time)
{
    /// <summary>Under compression no result is clear, and each trial costs space. This allows five in a day.</summary>
    private const int BackOffFactor = 8;

    /// <summary>ZFS shows a write only after its transaction group, every five seconds.</summary>
    private static readonly TimeSpan ShowTime = TimeSpan.FromSeconds(10);

    /// <summary>A file system that frees lazily gets this long.</summary>
    private static readonly TimeSpan ReturnTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ProofLife = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromDays(1);

    // The reading before the first cycle that is not settled; null if all are.
    private SpaceReading? _start;
    private long _copiedBytes;
    private long _cycleAt;
    private long? _provenAt;
    private TimeSpan _backOff;
    private TimeSpan _retryPause;

    /// <summary>Whether the copies have cost space that did not return.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>Whether copies must wait, because the space of the earlier ones is still missing.</summary>
    public bool IsPaused { get; private set; }

    public bool IsOpen => _start is not null;

    public bool IsProven => _provenAt is { } at && time.GetElapsedTime(at) < ProofLife;

    /// <summary>Assumes that space returns, where no trial is possible.</summary>
    public void Waive() => _provenAt = time.GetTimestamp();

    public void OnCycle(SpaceReading before, long copiedBytes)
    {
        if (!IsHeld)
        {
            (_start, _copiedBytes, _cycleAt) = (_start ?? before, _copiedBytes + copiedBytes, time.GetTimestamp());
        }
    }

    public void Observe(SpaceReading now)
    {
        if (_start is not { } start)
        {
            return;
        }

        long uploaded = now.AppendedBytes - start.AppendedBytes;
        long lost = start.FreeBytes - now.FreeBytes - uploaded;
        long noise = now.SegmentBytes / 8;
        TimeSpan rest = time.GetElapsedTime(_cycleAt);

        // Compression shrinks a copy, so even a small share of it counts as missing.
        bool isBack = lost <= _copiedBytes / 8;
        if (IsHeld ? isBack || rest >= _retryPause : rest >= ReturnTime && _copiedBytes < noise)
        {
            Close();
        }
        else if (!IsHeld && (lost < -noise || (isBack && rest >= ShowTime && _copiedBytes >= noise)))
        {
            Close();
            (_provenAt, _backOff) = (time.GetTimestamp(), TimeSpan.Zero);
        }
        else if (!IsHeld && rest >= ReturnTime)
        {
            // A snapshot costs just the copies. Any other figure may be the work of another writer.
            bool isClear = Math.Abs(lost - _copiedBytes) + Math.Abs(uploaded) <= _copiedBytes / 8;
            _backOff = TimeSpan.FromTicks(
                Math.Clamp(BackOffFactor * _backOff.Ticks, 2 * ReturnTime.Ticks, RetryPauseMax.Ticks));
            (IsHeld, IsPaused, _provenAt, _retryPause) = (true, true, null, isClear ? RetryPauseMax : _backOff);
        }
        else
        {
            // A cycle that ends inside a segment frees it only with the next one.
            IsPaused = IsHeld || lost > now.SegmentBytes + (start.FreeBytes / 32);
        }
    }

    private void Close() => (_start, _copiedBytes, IsHeld, IsPaused) = (null, 0, false, false);
}

/// <param name="AppendedBytes">Rises with each byte that the stores take, and is unchanged by compaction.</param>
internal readonly record struct SpaceReading(long FreeBytes, long AppendedBytes, long SegmentBytes);
