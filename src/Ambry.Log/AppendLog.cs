using Ambry.Disks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Log;

/// <summary>
/// The append log on a disk. Appenders compute their own checksums and enter the <see cref="AppendQueue"/>; only the
/// <see cref="AppendLoop"/> appends and syncs. Thread safe. Layout: docs/formats.md, "Log record".
/// </summary>
/// <remarks>
/// Lock order: the semaphore of <see cref="SegmentEditor"/> comes before the locks of the segment set, the pool and the
/// recycler. Appends and reads by position never take that semaphore.
/// </remarks>
public sealed class AppendLog : IAppendLog
{
    private readonly AppendLogOptions _options;
    private readonly LogSegmentSet _segments;
    private readonly AppendQueue _queue;
    private readonly AppendLoop _loop;
    private readonly SegmentRecycler _recycler;
    private readonly SegmentEditor _editor;
    private readonly LogEraser _eraser;
    private readonly LogReader _reader;
    private readonly LogScanner _scanner;
    private readonly ITimer? _flushTimer;
    private readonly Task _running;

    private AppendLog(
        IDisk disk, string folder, AppendLogOptions options, RecoveredLog recovered, TimeProvider time, ILogger logger)
    {
        _options = options;
        Id = recovered.LogId;
        _segments = new LogSegmentSet(recovered.Segments, options);
        _queue = new AppendQueue(disk, folder, options);
        _loop = new AppendLoop(disk, folder, options, _queue, _segments, recovered, time, logger);
        _recycler = new SegmentRecycler(disk, recovered.Pool, _segments, _queue, logger);
        _editor = new SegmentEditor(disk, folder, options, recovered, _segments, _queue, _loop, _recycler, logger);
        _eraser = new LogEraser(disk, folder, _segments, _queue, _editor);
        _reader = new LogReader(_segments, _editor);
        _scanner = new LogScanner(_segments, _loop, _editor);
        if (options.Mode == DurabilityMode.Interval)
        {
            _flushTimer = time.CreateTimer(
                static loop => ((AppendLoop)loop!).RequestFlush(), _loop, options.IntervalFlush, options.IntervalFlush);
        }

        _running = _loop.RunAsync();
    }

    /// <summary>Assigned when the log is created; a copy has the same id.</summary>
    public Guid Id { get; }

    public long DurableLsn => _loop.DurableLsn;

    public long SyncedLsn => _loop.SyncedLsn;

    /// <summary>The first failure, after which no append succeeds; null before it.</summary>
    public Exception? Fault => _queue.Fault;

    public long FirstLsn => _segments.Oldest.FirstLsn;

    public long UsedBytes => _segments.SealedBytes + _loop.UsedTailBytes;

    public IReadOnlyList<LogSegmentState> Segments
    {
        get
        {
            // The LSN is read first, so that the segments contain its record.
            long durable = DurableLsn;
            LiveSegment[] live = _segments.Live;
            var states = new LogSegmentState[live.Length];
            for (int i = 0; i < live.Length; i++)
            {
                LiveSegment one = live[i];
                long last = one.IsTail ? Math.Max(durable, one.FirstLsn - 1) : one.LastLsn;
                long used = one.IsTail ? _loop.UsedTailBytes : _options.BytesOf(one);
                states[i] = new LogSegmentState(
                    one.Number, one.FirstLsn, last, used, one.Segment.SizeBytes, one.IsTail);
            }

            return states;
        }
    }

    /// <summary>
    /// Opens the log in a folder, or starts a new one there; cuts the unacknowledged tail a crash left.
    /// </summary>
    /// <exception cref="CorruptRecordException">A record that had been durable is damaged.</exception>
    public static ValueTask<AppendLog> OpenAsync(
        IDisk disk,
        string folder,
        AppendLogOptions options,
        TimeProvider time,
        ILogger? logger,
        CancellationToken token) =>
        OpenAsync(disk, folder, options, time, logger, null, token);

    /// <summary>Opens with a record known durable: the scan of the newest segment starts there.</summary>
    /// <exception cref="CorruptRecordException">A record that had been durable is damaged or missing.</exception>
    public static async ValueTask<AppendLog> OpenAsync(
        IDisk disk,
        string folder,
        AppendLogOptions options,
        TimeProvider time,
        ILogger? logger,
        LogRecoveryHint? from,
        CancellationToken token)
    {
        options.Validate();
        logger ??= NullLogger.Instance;
        RecoveredLog recovered = await new LogRecovery(disk, folder, options, from, logger).RunAsync(token);
        var log = new AppendLog(disk, folder, options, recovered, time, logger);

        // Logs that open later must not take the room for this one's new tail.
        await log._loop.Begun;
        return log;
    }

    /// <remarks>
    /// Cancellation ends only the wait for room in the queue. A queued append completes, because its memory is in use.
    /// </remarks>
    public ValueTask<AppendedRecord> AppendAsync(LogAppend record, CancellationToken token) =>
        _queue.AppendAsync(record, token);

    /// <remarks>Returns at once if all is synced. Otherwise it is queued, and cancelled, like an append.</remarks>
    public async ValueTask SyncAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        _queue.ThrowIfClosed();
        if (_loop.NeedsSync)
        {
            await _queue.EnqueueAsync(PendingAppend.CreateSync(), token);
        }
    }

    public async ValueTask SealTailAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        _queue.ThrowIfClosed();
        await _queue.EnqueueAsync(PendingAppend.CreateSeal(), token);
    }

    public ValueTask<LogRecordHeader> ReadHeaderAsync(LogPosition position, CancellationToken token) =>
        _reader.ReadHeaderAsync(position, token);

    public ValueTask<LogRecordStart> ReadStartAsync(
        LogPosition position, Memory<byte> destination, CancellationToken token) =>
        _reader.ReadStartAsync(position, destination, token);

    public ValueTask ReadPartAsync(
        LogPosition position, LogRecordHeader header, int part, Memory<byte> destination, CancellationToken token) =>
        _reader.ReadPartAsync(position, header, part, destination, token);

    public ValueTask ReadPartRangeAsync(
        LogPosition position,
        LogRecordHeader header,
        int part,
        int offsetInPart,
        Memory<byte> destination,
        CancellationToken token) =>
        _reader.ReadPartRangeAsync(position, header, part, offsetInPart, destination, token);

    public LogHold Hold(LogPosition position) => _reader.Hold(position);

    public SealedHeaders CopySealedHeaders() => new(_segments.Live[..^1].Select(live => live.Segment.Header));

    public ValueTask CheckSealedAsync(uint segment, CancellationToken token) =>
        _reader.CheckSealedAsync(segment, token);

    /// <exception cref="ArgumentOutOfRangeException">Truncation has removed a requested record.</exception>
    public IAsyncEnumerable<LogRecord> ReadFromAsync(long lsn, CancellationToken token) =>
        _scanner.ReadFromAsync(lsn, token);

    public ValueTask TruncateBelowAsync(long lsn, CancellationToken token) => _editor.TruncateBelowAsync(lsn, token);

    public ValueTask<ILogRewrite> BeginRewriteAsync(uint segment, CancellationToken token) =>
        _editor.BeginRewriteAsync(segment, token);

    /// <remarks>
    /// Erases at most <see cref="EraseJournal.MaxRecords"/> records. No rewrite may be running, because its copies
    /// would survive the erasure. A reader that has the old header gets a checksum error; the new header shows the
    /// reason.
    /// </remarks>
    /// <exception cref="InvalidOperationException">The log is being rewritten.</exception>
    public ValueTask EraseAsync(IReadOnlyList<LogPosition> records, byte erasedKind, CancellationToken token) =>
        _eraser.EraseAsync(records, erasedKind, token);

    /// <summary>Appends the queued records, syncs and closes. Later calls also wait for that sync.</summary>
    public async ValueTask DisposeAsync()
    {
        bool first = _queue.Close();
        await _running;
        if (first)
        {
            if (_flushTimer is not null)
            {
                await _flushTimer.DisposeAsync();
            }

            _segments.ReleaseAll();
            await _recycler.WhenDiscardedAsync();
        }
    }
}
