using System.Runtime.InteropServices;

namespace Ambry.Access;

/// <summary>
/// Shares a pool of places or bytes among callers. A caller gets more only while it has less than is free: the first
/// can take half, the second a quarter, and so on. The root has a pool of its own. A caller waits only behind its own
/// requests. Thread safe under <c>_gate</c>.
/// </summary>
public sealed class FairShares(long capacity)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<CallerId, long> _byCaller = [];
    private readonly Dictionary<string, long> _byAccount = [];
    private readonly Dictionary<CallerId, LinkedList<Waiter>> _waiting = [];
    private long _free = capacity;

    public long CallerMax { get; init; } = long.MaxValue;

    /// <summary>For each account but the root's, because a tenant can create any number of users.</summary>
    public long AccountMax { get; init; } = capacity - (capacity / 4);

    public long RootMax { get; init; } = long.MaxValue;

    public Share? TryTake(CallerId who, long amount = 1)
    {
        lock (_gate)
        {
            return _waiting.ContainsKey(who) ? null : TryTakeLocked(who, amount);
        }
    }

    /// <summary>Returns null if the token ends the wait. The user of the pool bounds the number of waiters.</summary>
    public async Task<Share?> TakeAsync(CallerId who, long amount, CancellationToken token)
    {
        var node = new LinkedListNode<Waiter>(new(amount, new(TaskCreationOptions.RunContinuationsAsynchronously)));
        lock (_gate)
        {
            (CollectionsMarshal.GetValueRefOrAddDefault(_waiting, who, out _) ??= new()).AddLast(node);
            GrantLocked();
        }

        await using var registration = token.Register(() =>
        {
            lock (_gate)
            {
                node.List?.Remove(node);
                node.Value.Answer.TrySetResult(null);
                GrantLocked();
            }
        });
        return await node.Value.Answer.Task;
    }

    private static void Add<T>(Dictionary<T, long> sums, T key, long amount)
        where T : notnull
    {
        if ((CollectionsMarshal.GetValueRefOrAddDefault(sums, key, out _) += amount) == 0)
        {
            sums.Remove(key);
        }
    }

    private Share? TryTakeLocked(CallerId who, long amount)
    {
        long own = _byCaller.GetValueOrDefault(who);
        bool fits = who.IsRoot ? own + amount <= RootMax : own + amount <= Math.Min(CallerMax, _free)
            && (who.Account == CallerId.Root.Account || _byAccount.GetValueOrDefault(who.Account) < AccountMax);
        if (fits)
        {
            AddLocked(who, amount);
        }

        return fits ? new Share(this, who, amount) : null;
    }

    private void AddLocked(CallerId who, long amount)
    {
        Add(_byCaller, who, amount);
        Add(_byAccount, who.Account, amount);
        _free -= who.IsRoot ? 0 : amount;
    }

    private void GrantLocked()
    {
        foreach (var (who, line) in _waiting)
        {
            while (line.First?.Value is { } first && TryTakeLocked(who, first.Amount) is { } share)
            {
                line.RemoveFirst();
                first.Answer.SetResult(share);
            }

            if (line.Count == 0)
            {
                _waiting.Remove(who);
            }
        }
    }

    /// <summary>Disposing returns it, once.</summary>
    public sealed class Share : IDisposable
    {
        private readonly FairShares _pool;
        private readonly CallerId _who;
        private long _amount;

        internal Share(FairShares pool, CallerId who, long amount) => (_pool, _who, _amount) = (pool, who, amount);

        /// <summary>Corrects an estimate, also beyond the limits.</summary>
        public void Resize(long amount)
        {
            lock (_pool._gate)
            {
                _pool.AddLocked(_who, amount - _amount);
                _amount = amount;
                _pool.GrantLocked();
            }
        }

        public void Dispose() => Resize(0);
    }

    private sealed record Waiter(long Amount, TaskCompletionSource<Share?> Answer);
}
