namespace Ambry.Router;

/// <summary>
/// Limits the part of the memory budget that long-lived upload buffers use. Large and slow uploads together get three
/// quarters, which leaves room for small requests. Slow ones alone get five eighths, so that a fast upload does not
/// queue behind them. An upload takes its share before it reserves from the budget, which treats all callers equally.
/// No caller starves, and an upload that waits for its share puts no pressure on readers. Thread safe.
/// </summary>
internal sealed class UploadShares(RouterOptions options, TimeProvider time)
{
    private readonly ByteBudget _all = options.CreateBudget(options.MemoryBudgetBytes / 4 * 3, time);
    private readonly ByteBudget _slow = options.CreateBudget(options.MemoryBudgetBytes / 8 * 5, time);

    public int WaiterCount => _all.WaiterCount + _slow.WaiterCount;

    /// <summary>Null when there is no room in time. The caller must hold no other share that it has yet to fill.
    /// </summary>
    public async ValueTask<Share?> TakeAsync(int bytes, bool isSlow, CancellationToken token)
    {
        if (isSlow && !await _slow.ReserveAsync(bytes, token))
        {
            return null;
        }

        bool isTaken = false;
        try
        {
            isTaken = await _all.ReserveAsync(bytes, token);
            return isTaken ? new Share(this, bytes, isSlow) : null;
        }
        finally
        {
            if (isSlow && !isTaken)
            {
                _slow.Release(bytes);
            }
        }
    }

    /// <summary>
    /// Takes a share for an optional buffer, or returns null without waiting. Slow uploads get one only while they are
    /// few, because they may hold it for minutes.
    /// </summary>
    public Share? TryTake(int bytes, bool isSlow)
    {
        if (isSlow && (_slow.IsTight || !_slow.TryReserve(bytes)))
        {
            return null;
        }

        if (_all.TryReserve(bytes))
        {
            return new Share(this, bytes, isSlow);
        }

        _slow.Release(isSlow ? bytes : 0);
        return null;
    }

    /// <summary>Disposing releases the bytes, once.</summary>
    internal sealed class Share(UploadShares shares, int bytes, bool isSlow) : IDisposable
    {
        private int _bytes = bytes;

        public void Dispose()
        {
            int released = Interlocked.Exchange(ref _bytes, 0);
            shares._all.Release(released);
            shares._slow.Release(isSlow ? released : 0);
        }
    }
}
