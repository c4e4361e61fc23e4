using Ambry.Log;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>A shard state to snapshot, with callbacks into its Raft group.</summary>
/// <param name="TermAt">The term of an entry; null when it is not known any more.</param>
/// <param name="IsCurrentAsync">Whether the state has every change that any member acknowledged before the
/// call.</param>
internal readonly record struct SnapshotSubject(
    IShardSnapshots State, Func<long, long?> TermAt, Func<CancellationToken, ValueTask<bool>> IsCurrentAsync)
{
    /// <summary>Null if the shard takes no part in cuts.</summary>
    public HoldSubject? Hold { get; init; }
}

/// <summary>
/// Serves snapshots to other Raft members. Each of a few sessions pins one snapshot until it is closed or idle for a
/// minute. A cut has a session on every shard at once, so those have a limit of their own. Thread safe.
/// </summary>
internal sealed class SnapshotSource : IAsyncDisposable
{
    public const int SessionsMax = 4;

    /// <summary>For each shard. The sessions of an interrupted cut stay until they are idle.</summary>
    public const int HoldsMax = 16;

    /// <summary>A pinned snapshot costs disk space for every leaf that changes.</summary>
    public static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(60);

    /// <summary>A request that waits for a flush is answered before its caller's timeout of 30 seconds.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(25);

    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(15);

    private readonly Func<int, SnapshotSubject?> _find;
    private readonly IIdSource _ids;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ITimer _timer;
    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, Session> _sessions = [];
    private readonly List<Departure> _departures = [];
    private readonly Dictionary<Guid, Task<SnapshotOpened>> _openings = [];
    private readonly CancellationTokenSource _stop = new();
    private bool _isDisposed;

    /// <param name="find">The state of a shard here; null when there is none.</param>
    public SnapshotSource(
        Func<int, SnapshotSubject?> find, IIdSource ids, TimeProvider time, ILogger<SnapshotSource> logger)
    {
        (_find, _ids, _time, _logger) = (find, ids, time, logger);
        _timer = time.CreateTimer(_ => _ = CloseIdleAsync(), null, LookEvery, LookEvery);
    }

    public int SessionCount
    {
        get
        {
            lock (_gate)
            {
                return _sessions.Count;
            }
        }
    }

    /// <summary>
    /// The oldest snapshot index of a shard that a member is fetching or fetched within <see cref="IdleMax"/>. That
    /// member needs the log from there on, or must fetch again. <see cref="long.MaxValue"/> for none.
    /// </summary>
    public long NeededFrom(int shard)
    {
        lock (_gate)
        {
            _departures.RemoveAll(one => _time.GetElapsedTime(one.At) >= IdleMax);
            return _sessions.Values.Where(one => one.Shard == shard && one.Snapshot is not IShardHold)
                .Select(one => one.Snapshot.Index)
                .Concat(_departures.Where(one => one.Shard == shard).Select(one => one.Index))
                .DefaultIfEmpty(long.MaxValue)
                .Min();
        }
    }

    /// <summary>Handles an encoded request and returns the encoded response.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> AnswerAsync(ReadOnlyMemory<byte> request, CancellationToken token)
    {
        switch (SnapshotPageCodec.DecodeRequest(request.Span))
        {
            case OpenSnapshot open:
                return SnapshotPageCodec.Encode(await OpenAsync(open, token).ConfigureAwait(false));
            case AwaitSnapshot awaited:
                return SnapshotPageCodec.Encode(await WaitAsync(awaited.Session, token).ConfigureAwait(false));
            case ReadSnapshot read:
                var page = await ReadAsync(read.Session, read.After, read.BytesMax, token).ConfigureAwait(false);
                return SnapshotPageCodec.Encode(page);
            case CloseSnapshot close:
                await CloseAsync(close.Session).ConfigureAwait(false);
                return SnapshotPageCodec.EncodeClosed(SnapshotError.None);
            case HoldShard hold:
                return SnapshotPageCodec.Encode(await HoldAsync(hold.Shard, token).ConfigureAwait(false));
            case ResumeShard resume:
                return SnapshotPageCodec.EncodeClosed(
                    Find(resume.Session)?.Snapshot is not IShardHold held ? SnapshotError.Gone
                    : await held.ResumeAsync(token).ConfigureAwait(false) ? SnapshotError.None
                    : SnapshotError.NotCurrent);
            default:
                return SnapshotPageCodec.EncodeClosed(SnapshotError.BadRequest);
        }
    }

    public async ValueTask<SnapshotOpened> OpenAsync(OpenSnapshot question, CancellationToken token)
    {
        int shard = question.Shard;
        if (_find(shard) is not { } subject)
        {
            return SnapshotOpened.Refused(SnapshotError.NotHere);
        }

        // Check first: the snapshot then includes everything applied by now.
        if (question.MustBeCurrent && !await subject.IsCurrentAsync(token).ConfigureAwait(false))
        {
            return SnapshotOpened.Refused(SnapshotError.NotCurrent);
        }

        var id = _ids.NextId();
        Task<SnapshotOpened> opening;
        lock (_gate)
        {
            var plain = _sessions.Where(one => one.Value.Snapshot is not IShardHold).Select(one => one.Key);
            if (_isDisposed || plain.Union(_openings.Keys).Count() >= SessionsMax)
            {
                return SnapshotOpened.Refused(SnapshotError.Busy);
            }

            // It outlives this request. A session that no caller comes back for expires.
            _openings[id] = opening = Task.Run(() => TakeAsync(id, shard, subject), CancellationToken.None);
        }

        return await WaitAsync(id, opening, token).ConfigureAwait(false);
    }

    public async ValueTask<SnapshotPage> ReadAsync(
        Guid id, ReadOnlyMemory<byte> after, int bytesMax, CancellationToken token)
    {
        if (Find(id) is not { } session)
        {
            return SnapshotPage.Refused(SnapshotError.Gone);
        }

        // A reader that lost its connection may retry while its first request is still running.
        await session.OneReader.WaitAsync(token).ConfigureAwait(false);
        try
        {
            session.LastUse = _time.GetTimestamp();
            int bytes = Math.Clamp(bytesMax, 1, SnapshotPageCodec.PageBytesMax);
            var items = await session.Snapshot.ReadAsync(after, bytes, token).ConfigureAwait(false);
            session.LastUse = _time.GetTimestamp();
            return new SnapshotPage(SnapshotError.None, items);
        }
        catch (ObjectDisposedException)
        {
            await CloseAsync(id).ConfigureAwait(false);
            return SnapshotPage.Refused(SnapshotError.Gone);
        }
        catch (CorruptRecordException damage)
        {
            SnapshotLog.ReadFailed(_logger, session.Shard, damage);
            return SnapshotPage.Refused(SnapshotError.Damaged);
        }
        catch (IOException fault)
        {
            SnapshotLog.ReadFailed(_logger, session.Shard, fault);
            return SnapshotPage.Refused(SnapshotError.Unavailable);
        }
        finally
        {
            session.OneReader.Release();
        }
    }

    public async ValueTask CloseAsync(Guid id)
    {
        Session? session;
        lock (_gate)
        {
            if (_sessions.Remove(id, out session) && session.Snapshot is not IShardHold)
            {
                _departures.Add(new Departure(session.Shard, session.Snapshot.Index, _time.GetTimestamp()));
            }
        }

        if (session is not null)
        {
            await session.Snapshot.DisposeAsync().ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync().ConfigureAwait(false);
        Guid[] ids;
        Task openings;
        lock (_gate)
        {
            _isDisposed = true;
            ids = [.. _sessions.Keys];
            openings = Task.WhenAll(_openings.Values);
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        await openings.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        foreach (var id in ids)
        {
            await CloseAsync(id).ConfigureAwait(false);
        }
    }

    private async ValueTask<SnapshotOpened> HoldAsync(int shard, CancellationToken token)
    {
        if (_find(shard)?.Hold is not { } subject)
        {
            return SnapshotOpened.Refused(SnapshotError.NotHere);
        }

        ShardHold? hold;
        try
        {
            hold = await ShardHold.TryBeginAsync(subject, _time, token).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is IOException or ObjectDisposedException)
        {
            SnapshotLog.TakeFailed(_logger, shard, fault);
            return SnapshotOpened.Refused(SnapshotError.Unavailable);
        }

        if (hold is null)
        {
            return SnapshotOpened.Refused(SnapshotError.NotCurrent);
        }

        var opened = new SnapshotOpened(SnapshotError.None, _ids.NextId(), new InstalledSnapshot(hold.Index, 0));
        lock (_gate)
        {
            if (!_isDisposed && _sessions.Values.Count(one => one.Shard == shard) < HoldsMax)
            {
                _sessions[opened.Session] = new(shard, hold) { Opened = opened, LastUse = _time.GetTimestamp() };
                return opened;
            }
        }

        await hold.DisposeAsync().ConfigureAwait(false);
        return SnapshotOpened.Refused(SnapshotError.Busy);
    }

    private ValueTask<SnapshotOpened> WaitAsync(Guid id, CancellationToken token)
    {
        Task<SnapshotOpened>? opening;
        lock (_gate)
        {
            if (!_openings.TryGetValue(id, out opening))
            {
                return new(_sessions.GetValueOrDefault(id)?.Opened ?? SnapshotOpened.Refused(SnapshotError.Gone));
            }
        }

        return WaitAsync(id, opening, token);
    }

    private async ValueTask<SnapshotOpened> WaitAsync(Guid id, Task<SnapshotOpened> opening, CancellationToken token)
    {
        try
        {
            return await opening.WaitAsync(WaitMax, _time, token).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return new SnapshotOpened(SnapshotError.Flushing, id, default);
        }
    }

    private async Task<SnapshotOpened> TakeAsync(Guid id, int shard, SnapshotSubject subject)
    {
        try
        {
            var snapshot = await subject.State.TakeAsync(_stop.Token).ConfigureAwait(false);
            return await AddAsync(id, shard, subject, snapshot).ConfigureAwait(false);
        }
        catch (Exception fault) when (fault is IOException or ObjectDisposedException or OperationCanceledException)
        {
            if (!_stop.IsCancellationRequested)
            {
                SnapshotLog.TakeFailed(_logger, shard, fault);
            }

            return SnapshotOpened.Refused(SnapshotError.Unavailable);
        }
        finally
        {
            lock (_gate)
            {
                _openings.Remove(id);
            }
        }
    }

    private async ValueTask<SnapshotOpened> AddAsync(
        Guid id, int shard, SnapshotSubject subject, IShardSnapshot snapshot)
    {
        if (subject.TermAt(snapshot.Index) is { } term)
        {
            var opened = new SnapshotOpened(SnapshotError.None, id, new InstalledSnapshot(snapshot.Index, term));
            lock (_gate)
            {
                if (!_isDisposed)
                {
                    _sessions.Add(id, new Session(shard, snapshot) { Opened = opened, LastUse = _time.GetTimestamp() });
                    SnapshotLog.SessionOpened(_logger, shard, snapshot.Index);
                    return opened;
                }
            }
        }

        await snapshot.DisposeAsync().ConfigureAwait(false);
        return SnapshotOpened.Refused(SnapshotError.Unavailable);
    }

    private Session? Find(Guid id)
    {
        lock (_gate)
        {
            return _sessions.GetValueOrDefault(id);
        }
    }

    private async Task CloseIdleAsync()
    {
        KeyValuePair<Guid, Session>[] idle;
        lock (_gate)
        {
            idle = [.. _sessions.Where(one =>
                one.Value.OneReader.CurrentCount > 0 && _time.GetElapsedTime(one.Value.LastUse) >= IdleMax)];
        }

        foreach (var (id, session) in idle)
        {
            SnapshotLog.SessionIdle(_logger, session.Shard);
            await CloseAsync(id).ConfigureAwait(false);
        }
    }

    /// <summary>A session that was closed.</summary>
    private readonly record struct Departure(int Shard, long Index, long At);

    private sealed class Session(int shard, IShardSnapshot snapshot)
    {
        private long _lastUse;

        public int Shard { get; } = shard;

        public IShardSnapshot Snapshot { get; } = snapshot;

        public SnapshotOpened Opened { get; init; }

        public SemaphoreSlim OneReader { get; } = new(1);

        public long LastUse
        {
            get => Interlocked.Read(ref _lastUse);
            set => Interlocked.Exchange(ref _lastUse, value);
        }
    }
}
