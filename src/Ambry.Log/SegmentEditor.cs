using Ambry.Disks;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Log;

/// <summary>
/// Changes the set of sealed segments by truncation and rewrite, and owns the manifest. One change runs at a time; the
/// append loop may roll concurrently. The disk is updated before the set in memory.
/// </summary>
internal sealed class SegmentEditor(
    IDisk disk,
    string folder,
    AppendLogOptions options,
    RecoveredLog recovered,
    LogSegmentSet segments,
    AppendQueue queue,
    AppendLoop loop,
    SegmentRecycler recycler,
    ILogger logger)
{
    private readonly ManifestFile _manifestFile = new(disk, folder);
    private readonly SegmentPool _pool = recovered.Pool;

    // Held during each change and each erasure. Guards writes to the fields below.
    private readonly SemaphoreSlim _changing = new(1);
    private bool _hasManifest = recovered.Manifest is not null;
    private LogRewrite? _rewrite;
    private uint _nextCompacted = recovered.NextCompacted;

    // Records that a rewrite dropped at the start of the log do not count as truncated.
    private long _truncatedBelow = options.IsNeverTruncated ? 1 : recovered.Segments[0].FirstLsn;

    public long TruncatedBelow => Volatile.Read(ref _truncatedBelow);

    /// <summary>
    /// Creates the exception for a missing segment. A number that was never assigned means corruption.
    /// </summary>
    public Exception Absent(LogPosition position)
    {
        if (queue.IsClosed)
        {
            return new ObjectDisposedException(nameof(AppendLog));
        }

        uint next = position.Segment < LogSegmentState.FirstCompactedNumber
            ? segments.Tail.Number + 1
            : Volatile.Read(ref _nextCompacted);
        return position.Segment < next
            ? new SegmentGoneException($"Segment {position.Segment} has left the log {folder}.")
            : new CorruptRecordException($"Log {folder} never had a segment {position.Segment}.");
    }

    /// <summary>Waits until the current change or erasure has ended.</summary>
    public async ValueTask WaitForIdleAsync()
    {
        await EnterChangeAsync();
        _changing.Release();
    }

    /// <summary>Runs an action while no sealed segment changes or is being copied.</summary>
    /// <exception cref="InvalidOperationException">The log is being rewritten.</exception>
    public async ValueTask RunExclusiveAsync(Func<ValueTask> action)
    {
        await EnterChangeAsync();
        try
        {
            if (_rewrite is not null)
            {
                throw new InvalidOperationException($"Log {folder} is being rewritten.");
            }

            await action();
        }
        finally
        {
            _changing.Release();
        }
    }

    public async ValueTask TruncateBelowAsync(long lsn, CancellationToken token)
    {
        Invariant.Check(!options.IsNeverTruncated);
        await EnterChangeAsync();
        try
        {
            // A running rewrite still needs its source segments.
            long below = Math.Min(lsn, _rewrite?.FirstLsn ?? long.MaxValue);
            if (_hasManifest || options.ReserveBytes > 0)
            {
                // With a reserve, files are reused and stay until their last reader ends. Only a manifest can then mark
                // them as dead.
                await TruncateListedAsync(below, token);
                return;
            }

            while (segments.Live is [LiveSegment oldest, LiveSegment next, ..] && next.FirstLsn <= below)
            {
                token.ThrowIfCancellationRequested();
                // Each deletion is durable before the next, oldest first. A crash leaves no gap, so a gap is damage.
                disk.Delete(oldest.Segment.Path);
                await disk.SyncDirectoryAsync(folder, CancellationToken.None);
                foreach (LogSegment segment in DropBelow(next.FirstLsn))
                {
                    segment.Release();
                }
            }
        }
        finally
        {
            _changing.Release();
        }
    }

    public async ValueTask<ILogRewrite> BeginRewriteAsync(uint segment, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        queue.ThrowIfClosed();
        await EnterChangeAsync();
        try
        {
            if (_rewrite is not null)
            {
                throw new InvalidOperationException($"Log {folder} is being rewritten already.");
            }

            LiveSegment first = Array.Find(segments.Live, live => live.Number == segment)
                ?? throw Absent(new LogPosition(segment, 0));
            return first.IsTail
                ? throw new InvalidOperationException($"Segment {segment} of log {folder} still gets records.")
                : _rewrite = new LogRewrite(this, recycler, segments, first.FirstLsn);
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Creates the empty target of a rewrite. Segment numbers are never reused, also after a crash.</summary>
    public async ValueTask<LogSegment> CreateTargetAsync(long firstLsn, long atLeastBytes, CancellationToken token)
    {
        queue.ThrowIfClosed();
        await EnterChangeAsync();
        try
        {
            uint number = _nextCompacted;
            Invariant.Check(number < uint.MaxValue);
            Volatile.Write(ref _nextCompacted, number + 1);
            // Both manifests list the same segments, so either may survive a failure.
            await _manifestFile.StageAsync(ManifestOf(segments.Live), token);
            _hasManifest = true;
            await _manifestFile.PublishAsync();
            SegmentHeader header = new(
                segments.Tail.Segment.LogId, number, Math.Max(options.SegmentBytes, atLeastBytes), firstLsn);
            return await CreateTargetAsync(header);
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Makes a target and its directory entry durable, and then readable by position.</summary>
    public async ValueTask SealTargetAsync(LogSegment target, long endOffset)
    {
        if (options.ReserveBytes == 0)
        {
            target.File.Truncate(endOffset);
        }

        await target.File.SyncAsync(CancellationToken.None);
        await disk.SyncDirectoryAsync(folder, CancellationToken.None);
        segments.AddBeside(target);
    }

    /// <summary>Commits a rewrite and returns the source segments that are now dead.</summary>
    /// <exception cref="DiskFullException">Nothing was done.</exception>
    /// <exception cref="IOException">The outcome is unknown, the log has failed.</exception>
    public async ValueTask<IReadOnlyList<LogSegment>> CommitRewriteAsync(
        long firstLsn, long lastLsn, LiveSegment? target)
    {
        queue.ThrowIfClosed();
        await EnterChangeAsync();
        try
        {
            LiveSegment[] before = segments.Live;
            ArgumentOutOfRangeException.ThrowIfLessThan(lastLsn, firstLsn);
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(lastLsn, before[^1].FirstLsn);
            LiveSegment[] Change(LiveSegment[] live) => LogRewrite.Replace(live, firstLsn, lastLsn, target);
            LogManifest manifest = ManifestOf(Change(before));
            try
            {
                await _manifestFile.StageAsync(manifest, CancellationToken.None);
                await PublishCommitAsync();
            }
            catch (IOException fault) when (fault is not DiskFullException)
            {
                queue.Poison(fault);
                throw;
            }

            _hasManifest = true;
            // The change is applied again, because the append loop may have added a segment meanwhile.
            IReadOnlyList<LogSegment> gone = segments.Change(Change);
            loop.RequestRecount();
            logger.Rewritten(folder, firstLsn, lastLsn, target?.Records ?? 0, gone.Count);
            return gone;
        }
        finally
        {
            _changing.Release();
        }
    }

    public async ValueTask EndRewriteAsync()
    {
        await recycler.WhenDiscardedAsync();
        await EnterChangeAsync();
        _rewrite = null;
        _changing.Release();
    }

    private async ValueTask<LogSegment> CreateTargetAsync(SegmentHeader header)
    {
        LogSegment? target = null;
        try
        {
            target = await CreateTargetFileAsync(header);
            return target;
        }
        finally
        {
            if (target is null)
            {
                await recycler.DiscardAsync($"{folder}/{LogSegment.FileName(header.Number)}");
            }
        }
    }

    /// <summary>
    /// Preallocates the target if the disk has room for all of it. Otherwise the file grows with the copies, which may
    /// still fit: a nearly full disk needs compaction most.
    /// </summary>
    private async ValueTask<LogSegment> CreateTargetFileAsync(SegmentHeader header)
    {
        bool mayBeShort = options.Preallocate && options.ReserveBytes == 0;
        if (mayBeShort && disk.FreeBytes < header.SizeBytes)
        {
            return await SegmentFiles.CreateBareAsync(disk, folder, header, preallocate: false, _pool);
        }

        return await SegmentFiles.CreateBareAsync(disk, folder, header, options.Preallocate, _pool);
    }

    private async ValueTask TruncateListedAsync(long below, CancellationToken token)
    {
        LiveSegment[] live = segments.Live;
        LiveSegment? first = Array.Find(live, one => one.IsTail || one.LastLsn >= below);
        if (first is null || first == live[0])
        {
            return;
        }

        // The manifest changes first, because a listed segment that is missing counts as damage.
        await _manifestFile.StageAsync(ManifestOf(live[Array.IndexOf(live, first)..]), token);
        await _manifestFile.PublishAsync();
        foreach (LogSegment segment in DropBelow(first.FirstLsn))
        {
            segment.Retire(recycler.Discard);
        }

        await recycler.WhenDiscardedAsync();
    }

    /// <summary>Removes every segment that ends below an LSN. The caller must release the returned segments.</summary>
    private IReadOnlyList<LogSegment> DropBelow(long lsn)
    {
        // Set first, so that a slow reader fails instead of silently skipping the removed segments.
        Volatile.Write(ref _truncatedBelow, lsn);
        IReadOnlyList<LogSegment> gone = segments.Change(
            live => [.. live.Where(one => one.IsTail || one.LastLsn >= lsn)]);
        foreach (LogSegment segment in gone)
        {
            segments.RemoveBeside(segment);
        }

        loop.RequestRecount();
        return gone;
    }

    /// <summary>Treats a full disk like any other fault, because it is unknown which manifest is in force.</summary>
    private async ValueTask PublishCommitAsync()
    {
        try
        {
            await _manifestFile.PublishAsync();
        }
        catch (DiskFullException full)
        {
            throw new IOException(full.Message, full);
        }
    }

    private LogManifest ManifestOf(LiveSegment[] live) => LogManifest.Of(live[^1].Segment.LogId, _nextCompacted, live);

    // Waits without the token: a cancelled semaphore wait would complete off the simulator's thread.
    private Task EnterChangeAsync() => _changing.WaitAsync();
}
