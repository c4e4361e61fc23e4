namespace Ambry.Router;

/// <summary>
/// Bytes that operations may hold together. Callers queue in order when the budget is used up, and keep waiting while
/// bytes are released: a slow link releases them slowly. Bytes that were reserved ahead of need are called back for
/// waiters, the oldest first, because those belong to the slowest clients. Thread safe: <c>_gate</c> guards everything,
/// the nodes of reservations too; no callback runs under it.
/// </summary>
internal sealed class ByteBudget(long capacityBytes, int maxWaiters, TimeSpan maxWait, TimeProvider time)
{
    /// <summary>The longest that anybody waits, as a multiple of the wait while nothing is given back.</summary>
    private const int LongestWait = 3;

    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _line = new();
    private readonly LinkedList<AheadReservation> _ahead = new();
    private long _inUseBytes;
    private long _aheadBytes;
    private long _releasedAt;

    public long InUseBytes
    {
        get
        {
            lock (_gate)
            {
                return _inUseBytes;
            }
        }
    }

    /// <summary>Who waits in line.</summary>
    public int WaiterCount
    {
        get
        {
            lock (_gate)
            {
                return _line.Count;
            }
        }
    }

    /// <summary>From 0 to 8; 8 while a caller waits.</summary>
    public int EighthsInUse
    {
        get
        {
            lock (_gate)
            {
                return _line.Count > 0 ? 8 : (int)(_inUseBytes * 8 / capacityBytes);
            }
        }
    }

    /// <summary>Whether somebody waits, or a third is in use: those to come should be modest.</summary>
    public bool IsTight
    {
        get
        {
            lock (_gate)
            {
                return _line.Count > 0 || _inUseBytes > capacityBytes / 3;
            }
        }
    }

    /// <summary>
    /// Takes bytes when nobody waits in line and they are free, or become free at once by what was reserved ahead. That
    /// is not called back for who could not have the bytes even so.
    /// </summary>
    public bool TryReserve(int bytes)
    {
        List<AheadReservation> called;
        lock (_gate)
        {
            if (TryReserveLocked(bytes))
            {
                return true;
            }

            long missingBytes = _inUseBytes + bytes - capacityBytes;
            if (_line.Count > 0 || _aheadBytes < missingBytes)
            {
                return false;
            }

            called = CallBackLocked(missingBytes);
        }

        CallBack(called);
        lock (_gate)
        {
            return TryReserveLocked(bytes);
        }
    }

    /// <summary>
    /// Takes bytes that nobody needs yet: only while nobody waits and no more than half of the budget is in use with
    /// them. They may be called back until <see cref="TryKeep"/>.
    /// </summary>
    public bool TryReserveAhead(AheadReservation reservation)
    {
        lock (_gate)
        {
            if (_inUseBytes + reservation.Bytes > capacityBytes / 2
                || !TryReserveLocked(reservation.Bytes))
            {
                return false;
            }

            reservation.Node = _ahead.AddLast(reservation);
            _aheadBytes += reservation.Bytes;
            return true;
        }
    }

    /// <summary>
    /// Offers bytes that the caller has, and will release before long, to whoever needs them sooner. The caller goes on
    /// to release them, also after they were called back.
    /// </summary>
    public void Lend(AheadReservation reservation)
    {
        bool isNeeded;
        lock (_gate)
        {
            isNeeded = _line.Count > 0;
            reservation.Node = isNeeded ? null : _ahead.AddLast(reservation);
            _aheadBytes += isNeeded ? 0 : reservation.Bytes;
        }

        if (isNeeded)
        {
            reservation.CallBack();
        }
    }

    /// <summary>Ends <see cref="Lend"/>, if it was begun.</summary>
    public void TakeBack(AheadReservation? reservation)
    {
        if (reservation is not null)
        {
            TryKeep(reservation);
        }
    }

    /// <summary>
    /// Makes bytes that were reserved ahead the caller's own. False when they were called back: whoever was called
    /// releases them.
    /// </summary>
    public bool TryKeep(AheadReservation reservation)
    {
        lock (_gate)
        {
            if (reservation.Node is not { } node)
            {
                return false;
            }

            _ahead.Remove(node);
            _aheadBytes -= reservation.Bytes;
            reservation.Node = null;
            return true;
        }
    }

    /// <summary>Takes bytes; false when they did not become free in time. A cancelled token throws.</summary>
    public ValueTask<bool> ReserveAsync(int bytes, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        Waiter waiter;
        List<AheadReservation> called;
        lock (_gate)
        {
            if (TryReserveLocked(bytes))
            {
                return ValueTask.FromResult(true);
            }

            if (_line.Count >= maxWaiters || bytes > capacityBytes)
            {
                return ValueTask.FromResult(false);
            }

            waiter = new Waiter(this, bytes, time.GetTimestamp());
            waiter.Node = _line.AddLast(waiter);
            called = CallBackLocked(bytes);
        }

        CallBack(called);
        return new ValueTask<bool>(WaitAsync(waiter, token));
    }

    public void Release(int bytes)
    {
        lock (_gate)
        {
            _inUseBytes -= bytes;
            _releasedAt = bytes > 0 && _line.Count > 0 ? time.GetTimestamp() : _releasedAt;
            while (_line.First is { } first && _inUseBytes + first.Value.Bytes <= capacityBytes)
            {
                _line.RemoveFirst();
                first.Value.Node = null;
                _inUseBytes += first.Value.Bytes;
                first.Value.Answer.TrySetResult(true);
            }
        }
    }

    private static void CallBack(List<AheadReservation> called)
    {
        foreach (AheadReservation reservation in called)
        {
            reservation.CallBack();
        }
    }

    private async Task<bool> WaitAsync(Waiter waiter, CancellationToken token)
    {
        using ITimer timer = time.CreateTimer(
            static state => ((Waiter)state!).OnTimer(), waiter, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        waiter.Timer = timer;
        timer.Change(maxWait, Timeout.InfiniteTimeSpan);
        using CancellationTokenRegistration registration =
            token.UnsafeRegister(static state => ((Waiter)state!).GiveUp(), waiter);
        bool granted = await waiter.Answer.Task;
        if (!granted)
        {
            token.ThrowIfCancellationRequested();
        }

        return granted;
    }

    private List<AheadReservation> CallBackLocked(long bytes)
    {
        var called = new List<AheadReservation>();
        long comingBackBytes = 0;
        while (comingBackBytes < bytes && _ahead.First is { } oldest)
        {
            _ahead.RemoveFirst();
            oldest.Value.Node = null;
            _aheadBytes -= oldest.Value.Bytes;
            called.Add(oldest.Value);
            comingBackBytes += oldest.Value.Bytes;
        }

        return called;
    }

    private bool TryReserveLocked(int bytes)
    {
        if (_line.Count > 0 || _inUseBytes + bytes > capacityBytes)
        {
            return false;
        }

        _inUseBytes += bytes;
        return true;
    }

    /// <summary>How long a waiter may go on: until nothing was given back for so long; zero when it is over.</summary>
    private TimeSpan GetWaitLeft(long since)
    {
        lock (_gate)
        {
            TimeSpan still = time.GetElapsedTime(Math.Max(since, _releasedAt));
            TimeSpan left = maxWait - still;
            TimeSpan longest = (maxWait * LongestWait) - time.GetElapsedTime(since);
            return left < longest ? left : longest;
        }
    }

    private sealed class Waiter(ByteBudget budget, int bytes, long since)
    {
        public ITimer? Timer { get; set; }

        public int Bytes { get; } = bytes;

        /// <summary>Null once it left the line.</summary>
        public LinkedListNode<Waiter>? Node { get; set; }

        public TaskCompletionSource<bool> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void OnTimer()
        {
            TimeSpan left = budget.GetWaitLeft(since);
            if (left <= TimeSpan.Zero)
            {
                GiveUp();
            }
            else
            {
                // Rounded up: a timer may be a moment early, and must not be asked for nothing.
                Timer!.Change(left + TimeSpan.FromMilliseconds(1), Timeout.InfiniteTimeSpan);
            }
        }

        public void GiveUp()
        {
            lock (budget._gate)
            {
                if (Node is null)
                {
                    return;
                }

                Node.List!.Remove(Node);
                Node = null;
                Answer.TrySetResult(false);
            }

            // Those behind may be smaller and fit now.
            budget.Release(0);
        }
    }
}
