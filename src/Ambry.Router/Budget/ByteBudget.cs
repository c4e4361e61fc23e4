using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// The memory budget that all operations share. Callers queue in order when it is used up, and keep waiting while bytes
/// are being released, which is slow on a slow link. Bytes reserved ahead of need are reclaimed for waiters, oldest
/// first, because those belong to the slowest clients. Thread safe: <c>_gate</c> guards the queue and the
/// reservations made ahead; no callback runs under it. While no caller waits, reserving and releasing take no lock.
/// </summary>
internal sealed class ByteBudget(long capacityBytes, int maxWaiters, TimeSpan maxWait, TimeProvider time)
{
    /// <summary>The maximum wait, as a multiple of the timeout that applies while no bytes are released.</summary>
    private const int LongestWait = 3;

    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _line = new();
    private readonly LinkedList<AheadReservation> _ahead = new();
    private readonly BoundedCounter _inUse = new(capacityBytes);
    private int _waiterCount;
    private long _aheadBytes;
    private long _releasedAt;

    public long InUseBytes => _inUse.Value;

    /// <summary>The number of queued callers.</summary>
    public int WaiterCount => Volatile.Read(ref _waiterCount);

    /// <summary>From 0 to 8; 8 while a caller waits.</summary>
    public int EighthsInUse => WaiterCount > 0 ? 8 : (int)(InUseBytes * 8 / capacityBytes);

    /// <summary>Whether a caller waits or over a third is in use. New operations should then reserve little.</summary>
    public bool IsTight => WaiterCount > 0 || InUseBytes > capacityBytes / 3;

    /// <summary>
    /// Reserves bytes if no caller is queued and they are free or can be reclaimed at once. Reclaims nothing if that
    /// would not be enough.
    /// </summary>
    public bool TryReserve(int bytes)
    {
        if (TryTake(bytes))
        {
            return true;
        }

        List<AheadReservation> called;
        lock (_gate)
        {
            long missingBytes = InUseBytes + bytes - capacityBytes;
            if (_line.Count > 0 || _aheadBytes < missingBytes)
            {
                return false;
            }

            called = CallBackLocked(missingBytes);
        }

        CallBack(called);
        return TryTake(bytes);
    }

    /// <summary>
    /// Reserves bytes ahead of need, if no caller waits and usage stays within half the budget. They can be reclaimed
    /// until <see cref="TryKeep"/>.
    /// </summary>
    public bool TryReserveAhead(AheadReservation reservation)
    {
        lock (_gate)
        {
            if (InUseBytes + reservation.Bytes > capacityBytes / 2 || !TryTake(reservation.Bytes))
            {
                return false;
            }

            reservation.Node = _ahead.AddLast(reservation);
            _aheadBytes += reservation.Bytes;
            return true;
        }
    }

    /// <summary>
    /// Offers bytes that the caller holds and will soon release, so that they can be reclaimed earlier. The caller must
    /// still release them, even after the callback.
    /// </summary>
    public void Offer(AheadReservation reservation)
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

    /// <summary>Withdraws the offer made by <see cref="Offer"/>, if any.</summary>
    public void TakeBack(AheadReservation? reservation)
    {
        if (reservation is not null)
        {
            TryKeep(reservation);
        }
    }

    /// <summary>
    /// Makes a reservation non-reclaimable. Returns false if it was already reclaimed; the callback's owner then
    /// releases the bytes.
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

    /// <summary>Reserves bytes. Returns false on timeout and throws on cancellation.</summary>
    public ValueTask<bool> ReserveAsync(int bytes, CancellationToken token) =>
        ReserveAsync(bytes, isUnderWay: false, token);

    /// <summary>As above. A running download may join a full queue, because a refusal would break it off.</summary>
    public ValueTask<bool> ReserveAsync(int bytes, bool isUnderWay, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (TryTake(bytes))
        {
            return ValueTask.FromResult(true);
        }

        Waiter waiter;
        List<AheadReservation> called;
        lock (_gate)
        {
            if ((_line.Count >= maxWaiters && !isUnderWay) || bytes > capacityBytes)
            {
                return ValueTask.FromResult(false);
            }

            waiter = new Waiter(this, bytes, time.GetTimestamp());
            waiter.Node = _line.AddLast(waiter);

            // A concurrent release either sees this count, or has freed its bytes before the grant reads them.
            Interlocked.Increment(ref _waiterCount);
            GrantLocked();
            called = waiter.Node is null ? [] : CallBackLocked(bytes);
        }

        CallBack(called);
        return new ValueTask<bool>(WaitAsync(waiter, token));
    }

    public void Release(int bytes)
    {
        _inUse.Subtract(bytes);
        if (WaiterCount == 0)
        {
            return;
        }

        lock (_gate)
        {
            if (bytes > 0)
            {
                _releasedAt = time.GetTimestamp();
            }

            GrantLocked();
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

    private bool TryTake(int bytes) => WaiterCount == 0 && _inUse.TryAdd(bytes);

    private void GrantLocked()
    {
        while (_line.First is { } first && _inUse.TryAdd(first.Value.Bytes))
        {
            AnswerLocked(first.Value, isGranted: true);
        }
    }

    private void AnswerLocked(Waiter waiter, bool isGranted)
    {
        _line.Remove(waiter.Node!);
        waiter.Node = null;
        Interlocked.Decrement(ref _waiterCount);
        waiter.Answer.TrySetResult(isGranted);
    }

    /// <summary>A waiter's remaining time, which each release extends; zero or less after its timeout.</summary>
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

        /// <summary>Null once the waiter has left the queue.</summary>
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
                // Rounded up, because a timer may fire slightly early and must not be set to zero.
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

                budget.AnswerLocked(this, isGranted: false);
            }

            // Later waiters may be smaller and fit now.
            budget.Release(0);
        }
    }
}
