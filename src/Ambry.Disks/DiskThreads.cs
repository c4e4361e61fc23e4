using System.Buffers;

namespace Ambry.Disks;

/// <summary>
/// Runs blocking system calls on a few threads, so that the thread pool never waits for a disk. Callers wait
/// asynchronously when the bounded queue is full. A call fails if it makes no progress on its thread within the limit;
/// the thread stays hung until the kernel returns. Time in the queue does not count: see ADR 0047. Thread safe: one
/// lock, <c>_gate</c>.
/// </summary>
internal sealed class DiskThreads : IDisposable
{
    /// <summary>The value of <see cref="BusySince"/> while no call runs.</summary>
    public const long Idle = long.MaxValue;

    // Checks per timeout period. A timeout is reported at most one check interval late.
    private const int LooksPerLimit = 10;

    private readonly Lock _gate = new();
    private readonly LinkedList<DiskCall> _waiting = new();

    // The thread that finished last gets the next call, because the processor's caches may still hold its state.
    private readonly Stack<Worker> _idle = new();
    private readonly SemaphoreSlim _places;
    private readonly string _name;
    private readonly TimeSpan _limit;
    private readonly TimeProvider _time;
    private readonly ITimer _clock;
    private readonly int _countMin;
    private readonly int _hungMax;
    private readonly int _pieceBytes;

    // Replaced under the lock, and read without it.
    private volatile Worker[] _workers;
    private bool _ends;
    private bool _isClockRunning;
    private int _hung;
    private long _progressAt;

    /// <param name="count">Zero runs each call on its caller's thread, without a timeout.</param>
    /// <param name="hungMax">With this many hung threads, every call is refused at once.</param>
    /// <param name="pieceBytes">The size of each thread's buffer.</param>
    /// <exception cref="InsufficientMemoryException">The process cannot start the threads, and none is left running. It
    /// is no <see cref="IOException"/>, because callers would then pass over an intact disk.</exception>
    public DiskThreads(
        string name, int count, int hungMax, int pieceBytes, int queuedMax, TimeSpan limit, TimeProvider time)
    {
        (_name, _hungMax, _pieceBytes, _limit, _time) = (name, hungMax, pieceBytes, limit, time);
        _places = new SemaphoreSlim(queuedMax);
        _countMin = count;
        _workers = [];
        _clock = time.CreateTimer(
            static threads => ((DiskThreads)threads!).Look(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        while (_workers.Length < count)
        {
            if (!TryAddWorker())
            {
                Dispose();
                throw new InsufficientMemoryException(
                    $"Disk {name} gets no thread: the process is at its limit of threads, open files or memory.");
            }
        }
    }

    /// <summary>Called on the caller's thread before a call is queued.</summary>
    public Action? OnCall { get; init; }

    /// <summary>Sets the number of threads, under the lock. Null keeps the first number.</summary>
    public QueueDepth? Depth { get; init; }

    public int Count => _workers.Length;

    /// <summary>The number of threads still blocked in a call that timed out.</summary>
    public int Hung => Volatile.Read(ref _hung);

    /// <summary>Whether calls wait for a thread. Read without the lock, so it may be just out of date.</summary>
    public bool HasBacklog => _waiting.Count > 0;

    /// <summary>How long the oldest queued call has waited.</summary>
    public TimeSpan Backlog
    {
        get
        {
            if (!HasBacklog)
            {
                return TimeSpan.Zero;
            }

            lock (_gate)
            {
                return _waiting.First is { } first ? _time.GetElapsedTime(first.Value.AskedAt) : TimeSpan.Zero;
            }
        }
    }

    /// <summary>The timestamp at which a call last returned, or finished a piece.</summary>
    public long ProgressAt => Volatile.Read(ref _progressAt);

    /// <summary>The earliest timestamp since which a running call has made no progress. Takes no lock.</summary>
    public long BusySince
    {
        get
        {
            long since = Idle;
            foreach (Worker worker in _workers)
            {
                since = Math.Min(since, worker.BusySince);
            }

            return since;
        }
    }

    /// <summary>Whether a running call has made no progress for this long.</summary>
    public bool IsStuckFor(TimeSpan span) => BusySince is not Idle and var since && _time.GetElapsedTime(since) >= span;

    /// <summary>Runs the call on one of the threads and returns its result.</summary>
    /// <param name="token">Withdraws the call while it waits for a thread.</param>
    public async ValueTask<int> RunAsync(DiskCall call, CancellationToken token)
    {
        if (TryRunHere(call))
        {
            return await call.Task;
        }

        LinkedListNode<DiskCall> queued = TryEnqueue(call) ?? await EnqueueWhenThereIsRoomAsync(call, token);
        using CancellationTokenRegistration registration = token.UnsafeRegister(_ => Withdraw(queued, token), null);
        return await call.Task;
    }

    /// <summary>Runs a call that has no result and cannot be withdrawn.</summary>
    public ValueTask RunToEndAsync(DiskCall call) =>
        TryRunHere(call) || TryEnqueue(call) is not null ? call.Done : RunWhenThereIsRoomAsync(call);

    /// <summary>Stops the threads after the queued calls. A hung thread stops when its call returns.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _ends = true;
            while (_idle.TryPop(out Worker? worker))
            {
                worker.Wake();
            }
        }

        Array.ForEach(_workers, worker => worker.Join());
        _clock.Dispose();
    }

    private bool TryRunHere(DiskCall call)
    {
        if (_countMin > 0)
        {
            return false;
        }

        ObjectDisposedException.ThrowIf(Volatile.Read(ref _ends), this);
        OnCall?.Invoke();
        byte[] piece = ArrayPool<byte>.Shared.Rent(_pieceBytes);
        call.Run(piece, static () => { });
        ArrayPool<byte>.Shared.Return(piece);
        Volatile.Write(ref _progressAt, _time.GetTimestamp());
        return true;
    }

    private async ValueTask RunWhenThereIsRoomAsync(DiskCall call)
    {
        await EnqueueWhenThereIsRoomAsync(call, CancellationToken.None);
        await call.Done;
    }

    private LinkedListNode<DiskCall>? TryEnqueue(DiskCall call)
    {
        ThrowIfRefused();
        OnCall?.Invoke();
        call.AskedAt = _time.GetTimestamp();
        return _places.Wait(0, CancellationToken.None) ? Enqueue(call) : null;
    }

    private async ValueTask<LinkedListNode<DiskCall>> EnqueueWhenThereIsRoomAsync(
        DiskCall call, CancellationToken token)
    {
#pragma warning disable RS0030 // The simulator never runs the threads of a real disk.
        await _places.WaitAsync(token);
#pragma warning restore RS0030 // End of the wait.
        try
        {
            ThrowIfRefused();
        }
        catch
        {
            _places.Release();
            throw;
        }

        return Enqueue(call);
    }

    private void Withdraw(LinkedListNode<DiskCall> queued, CancellationToken token)
    {
        lock (_gate)
        {
            if (queued.List is not null)
            {
                FailQueuedLocked(queued, new OperationCanceledException(token));
            }
        }
    }

    private void FailQueuedLocked(LinkedListNode<DiskCall> queued, Exception fault)
    {
        _waiting.Remove(queued);
        _places.Release();
        queued.Value.TryFail(fault);
    }

    private void ThrowIfRefused()
    {
        if (Hung >= _hungMax)
        {
            throw NotAnswering();
        }
    }

    private LinkedListNode<DiskCall> Enqueue(DiskCall call)
    {
        var queued = new LinkedListNode<DiskCall>(call);
        Worker? idle;
        lock (_gate)
        {
            if (_ends)
            {
                _places.Release();
                throw new ObjectDisposedException(nameof(DiskThreads));
            }

            RunClockLocked(true);
            _waiting.AddLast(queued);
            _idle.TryPop(out idle);
        }

        // Outside the lock: the woken thread often displaces this one, and needs the lock at once.
        idle?.Wake();
        return queued;
    }

    private DiskException NotAnswering() => new(
        DiskFault.Hung, $"Disk {_name} does not answer: {Hung} calls are out for more than {_limit}.", null);

    /// <summary>Timer callback that fails overdue calls.</summary>
    private void Look()
    {
        long now = _time.GetTimestamp();
        lock (_gate)
        {
            foreach (Worker worker in _workers)
            {
                if (worker.Call is { IsAnswered: false } call && IsOverdue(worker, now) && !worker.IsHung)
                {
                    // Counted first, because the caller may look at the count as soon as its call has failed.
                    _hung++;
                    worker.IsHung = call.TryFail(Overdue());
                    _hung -= worker.IsHung ? 0 : 1;
                }
            }

            // Queued calls need no timeout: each thread either takes the next one or ends up hung.
            while (_hung >= _hungMax && _waiting.First is { } first)
            {
                FailQueuedLocked(first, NotAnswering());
            }

            bool isBusy = _waiting.Count > 0 || BusySince != Idle;
            if (!isBusy && Depth is not null && _workers.Length > _countMin)
            {
                Depth.OnIdle();
                WakeOneLocked();
            }

            RunClockLocked(isBusy);
        }
    }

    /// <summary>On Linux, the start of a thread also needs free file descriptors.</summary>
    private bool TryAddWorker()
    {
        try
        {
            var added = new Worker(this, $"disk {_name} {_workers.Length}", _pieceBytes);
            added.Start();
            _workers = [.. _workers, added];
            return true;
        }
        catch (Exception fault) when (fault is OutOfMemoryException or ThreadStartException)
        {
            return false;
        }
    }

    private void WakeOneLocked()
    {
        if (_idle.TryPop(out Worker? idle))
        {
            idle.Wake();
        }
    }

    /// <summary>Adds a thread if the depth allows it. Returns false if the worker is one too many, and ends.</summary>
    private bool FollowDepthLocked(QueueDepth depth, Worker worker)
    {
        if (worker.Call is not null && _workers.Length == depth.Current)
        {
            depth.OnCall(worker.BusySince - worker.TakenAt, HasBacklog);
        }

        if (_workers.Length > depth.Current)
        {
            // It may have been woken for a call, and the next idle thread may be one too many as well.
            _workers = [.. _workers.Where(other => other != worker)];
            WakeOneLocked();
            return false;
        }

        if (_workers.Length < depth.Current && !_ends && !TryAddWorker())
        {
            depth.OnIdle();
        }

        return true;
    }

    /// <summary>The timer runs only while there are calls to watch.</summary>
    private void RunClockLocked(bool runs)
    {
        if (_isClockRunning != runs && !_ends)
        {
            _isClockRunning = runs;
            TimeSpan period = runs ? _limit / LooksPerLimit : Timeout.InfiniteTimeSpan;
            _clock.Change(period, period);
        }
    }

    private bool IsOverdue(Worker worker, long now) =>
        worker.BusySince is not Idle and var since && _time.GetElapsedTime(since, now) >= _limit;

    private void OnProgress(Worker worker)
    {
        long now = _time.GetTimestamp();
        Volatile.Write(ref _progressAt, now);
        worker.BusySince = now;
    }

    private DiskException Overdue() =>
        new(DiskFault.Hung, $"Disk {_name} has not answered a call within {_limit}.", null);

    /// <summary>Waits for the next call and assigns it to the worker. Returns null when its thread ends.</summary>
    private DiskCall? Take(Worker worker)
    {
        while (true)
        {
            lock (_gate)
            {
                _hung -= worker.IsHung ? 1 : 0;
                worker.IsHung = false;
                if (Depth is { } depth && !FollowDepthLocked(depth, worker))
                {
                    return null;
                }

                worker.Call = _waiting.First?.Value;
                worker.BusySince = worker.TakenAt = worker.Call is null ? Idle : _time.GetTimestamp();
                if (worker.Call is { } call)
                {
                    _waiting.RemoveFirst();
                    _places.Release();
                    return call;
                }

                if (_ends)
                {
                    return null;
                }

                _idle.Push(worker);
            }

            worker.Sleep();
        }
    }

    private bool IsHung(Worker worker)
    {
        lock (_gate)
        {
            return worker.IsHung;
        }
    }

#pragma warning disable RS0030 // The real disk is the edge of the simulated core: here blocking calls need threads.
    private sealed class Worker(DiskThreads owner, string name, int pieceBytes)
    {
        private const int JoinMillis = 50;

        private readonly byte[] _piece = GC.AllocateUninitializedArray<byte>(pieceBytes, pinned: true);
        private readonly WakeSignal _woken = new();
        private Thread? _thread;
        private long _busySince = Idle;

        /// <summary>When the running call began or last made progress. Only the worker's thread writes it.</summary>
        public long BusySince
        {
            get => Volatile.Read(ref _busySince);
            set => Volatile.Write(ref _busySince, value);
        }

        /// <summary>The running call. This property and the next two are guarded by the owner's lock.</summary>
        public DiskCall? Call { get; set; }

        public long TakenAt { get; set; }

        public bool IsHung { get; set; }

        public void Start()
        {
            _thread = new Thread(Serve) { IsBackground = true, Name = name };
            _thread.Start();
        }

        public void Wake() => _woken.Wake();

        public void Sleep() => _woken.Sleep();

        public void Join()
        {
            while (!_thread!.Join(JoinMillis) && !owner.IsHung(this))
            {
                // The thread is still in a call, which the timeout will fail.
            }
        }

        private void Serve()
        {
            Action onProgress = () => owner.OnProgress(this);
            while (owner.Take(this) is { } call)
            {
                call.Run(_piece, onProgress);
                onProgress();
            }

            _woken.Dispose();
            UnusedBuffers.Discard(_piece);
        }
    }
#pragma warning restore RS0030 // End of the threads' exception.
}
