namespace Ambry.Disks;

/// <summary>
/// Runs blocking system calls on a few threads, so that the thread pool never waits for a disk. Callers wait
/// asynchronously when the bounded queue is full. A call that times out fails; its thread stays hung until the kernel
/// returns. Thread safe: one lock, <c>_gate</c>.
/// </summary>
internal sealed class DiskThreads : IDisposable
{
    // Checks per timeout period. A timeout is reported at most one check interval late.
    private const int LooksPerLimit = 10;

    private readonly Lock _gate = new();
    private readonly Queue<DiskCall> _waiting = new();

    // The thread that finished last gets the next call, because the processor's caches may still hold its state.
    private readonly Stack<Worker> _idle = new();
    private readonly SemaphoreSlim _places;
    private readonly string _name;
    private readonly TimeSpan _limit;
    private readonly TimeProvider _time;
    private readonly ITimer _clock;
    private readonly Worker[] _workers;
    private readonly int _hungMax;
    private bool _ends;
    private int _hung;

    /// <param name="hungMax">With this many hung threads, every call is refused at once.</param>
    /// <param name="pieceBytes">The size of each thread's buffer.</param>
    public DiskThreads(
        string name, int count, int hungMax, int pieceBytes, int queuedMax, TimeSpan limit, TimeProvider time)
    {
        (_name, _hungMax, _limit, _time) = (name, hungMax, limit, time);
        _places = new SemaphoreSlim(queuedMax);
        _workers = new Worker[count];
        for (int i = 0; i < count; i++)
        {
            _workers[i] = new Worker(this, $"disk {name} {i}", pieceBytes);
        }

        Array.ForEach(_workers, worker => worker.Start());
        TimeSpan look = limit / LooksPerLimit;
        _clock = time.CreateTimer(static threads => ((DiskThreads)threads!).Look(), this, look, look);
    }

    /// <summary>The number of threads still blocked in a call that timed out.</summary>
    public int Hung => Volatile.Read(ref _hung);

    /// <summary>Runs the call on one of the threads and returns its result.</summary>
    public ValueTask<int> RunAsync(DiskCall call) =>
        TryEnqueue(call) ? call.Task : EnqueueWhenThereIsRoomAsync(call);

    /// <inheritdoc cref="RunAsync"/>
    public ValueTask RunToEndAsync(DiskCall call) =>
        TryEnqueue(call) ? call.Done : WithoutResultAsync(EnqueueWhenThereIsRoomAsync(call));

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

    private static async ValueTask WithoutResultAsync(ValueTask<int> call) => await call;

    private bool TryEnqueue(DiskCall call)
    {
        ThrowIfRefused();
        if (!_places.Wait(0, CancellationToken.None))
        {
            return false;
        }

        Enqueue(call);
        return true;
    }

    private async ValueTask<int> EnqueueWhenThereIsRoomAsync(DiskCall call)
    {
        await _places.WaitAsync();
        try
        {
            ThrowIfRefused();
        }
        catch
        {
            _places.Release();
            throw;
        }

        Enqueue(call);
        return await call.Task;
    }

    private void ThrowIfRefused()
    {
        if (Hung >= _hungMax)
        {
            throw NotAnswering();
        }
    }

    private void Enqueue(DiskCall call)
    {
        call.AskedAt = _time.GetTimestamp();
        Worker? idle;
        lock (_gate)
        {
            if (_ends)
            {
                _places.Release();
                throw new ObjectDisposedException(nameof(DiskThreads));
            }

            _waiting.Enqueue(call);
            _idle.TryPop(out idle);
        }

        // Outside the lock: the woken thread often displaces this one, and needs the lock at once.
        idle?.Wake();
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
                if (worker.Call is { IsAnswered: false } call && IsOverdue(call, now) && !worker.IsHung)
                {
                    // Counted first, because the caller may look at the count as soon as its call has failed.
                    _hung++;
                    worker.IsHung = call.TryFail(Overdue());
                    _hung -= worker.IsHung ? 0 : 1;
                }
            }

            // With too many hung threads, queued calls fail without waiting for their timeout.
            while (_waiting.TryPeek(out DiskCall? first) && (_hung >= _hungMax || IsOverdue(first, now)))
            {
                _waiting.Dequeue();
                _places.Release();
                first.TryFail(_hung >= _hungMax ? NotAnswering() : Overdue());
            }
        }
    }

    private bool IsOverdue(DiskCall call, long now) => _time.GetElapsedTime(call.AskedAt, now) >= _limit;

    private DiskException Overdue() =>
        new(DiskFault.Hung, $"Disk {_name} has not answered a call within {_limit}.", null);

    /// <summary>Waits for the next call and assigns it to the worker. Returns null at shutdown.</summary>
    private DiskCall? Take(Worker worker)
    {
        while (true)
        {
            lock (_gate)
            {
                _hung -= worker.IsHung ? 1 : 0;
                worker.IsHung = false;
                worker.Call = _waiting.TryDequeue(out DiskCall? call) ? call : null;
                if (call is not null)
                {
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

        /// <summary>The running call. This property and the next are guarded by the owner's lock.</summary>
        public DiskCall? Call { get; set; }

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
            while (owner.Take(this) is { } call)
            {
                call.Run(_piece);
            }

            _woken.Dispose();
        }
    }
#pragma warning restore RS0030 // End of the threads' exception.
}
