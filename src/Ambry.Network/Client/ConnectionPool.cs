using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// The connections to one peer for one size class of requests, opened on demand. A call takes a permit on the first
/// one that is lightly loaded, else on the least loaded, and queues if all are full. A full queue yields Busy. Thread
/// safe; state guarded by <c>_gate</c>.
/// </summary>
/// <param name="sharedCalls">A connection with fewer calls takes the next too: they then share system calls.</param>
internal sealed class ConnectionPool(
    Func<Task<ClientConnection?>> dial, int connections, int callsPerConnection, int maxWaiting, int sharedCalls = 1)
{
    private readonly Lock _gate = new();
    private readonly PoolSlot[] _slots = [.. Enumerable.Range(0, connections).Select(_ => new PoolSlot())];
    private readonly LinkedList<PoolWaiter> _waiting = new();
    private readonly List<ClientConnection> _made = [];
    private bool _isClosed;

    /// <summary>
    /// Takes a permit, which the caller must return. Returns null if the queue is full, all connections have stalled,
    /// or the maximum wait has passed.
    /// </summary>
    /// <exception cref="RequestWithdrawnException">The token was cancelled meanwhile.</exception>
    public async ValueTask<PoolSlot?> EnterAsync(long now, CancellationToken token)
    {
        PoolWaiter permit;
        lock (_gate)
        {
            PoolSlot best = ChooseLocked();
            if (best.Calls < callsPerConnection)
            {
                best.Calls++;
                return best;
            }

            if (_waiting.Count >= maxWaiting || _isClosed)
            {
                return null;
            }

            permit = new PoolWaiter(this, now);
            _waiting.AddLast(permit.Node);
        }

        using CancellationTokenRegistration registration =
            token.UnsafeRegister(static state => ((PoolWaiter)state!).Abandon(), permit);
        PoolSlot? slot = await permit.Slot.ConfigureAwait(false);
        return slot is null && token.IsCancellationRequested ? throw new RequestWithdrawnException(token) : slot;
    }

    /// <summary>Returns a permit, which goes to the oldest waiter.</summary>
    public void Leave(PoolSlot slot)
    {
        PoolWaiter? next = null;
        lock (_gate)
        {
            if (_waiting.First is { } first)
            {
                _waiting.Remove(first);
                next = first.Value;
            }
            else
            {
                slot.Calls--;
            }
        }

        next?.Give(slot);
    }

    /// <summary>The slot's connection, made when there is none; null when the peer cannot be reached.</summary>
    public async ValueTask<ClientConnection?> ConnectAsync(PoolSlot slot, CancellationToken token)
    {
        Task<ClientConnection?> connecting;
        lock (_gate)
        {
            if (slot.Connection is { IsUsable: true } connection)
            {
                return connection;
            }

            if (_isClosed)
            {
                return null;
            }

            connecting = slot.Connecting ??= DialAsync(slot);
        }

        return await connecting.WaitAsync(token).ConfigureAwait(false);
    }

    /// <summary>Fails overdue waiters and calls.</summary>
    /// <param name="stillMax">How long calls wait without any traffic.</param>
    public void Sweep(long now, TimeSpan stillMax, TcpPeerClientOptions options, TimeProvider time)
    {
        List<PoolWaiter>? late = null;
        lock (_gate)
        {
            long movedAt = 0;
            foreach (ClientConnection connection in _made)
            {
                movedAt = Math.Max(movedAt, connection.MovedAt);
            }

            while (_waiting.First is { } first
                && (time.GetElapsedTime(Math.Max(first.Value.Since, movedAt), now) >= stillMax
                    || time.GetElapsedTime(first.Value.Since, now) >= options.TransferTimeoutMax))
            {
                _waiting.Remove(first);
                (late ??= []).Add(first.Value);
            }
        }

        late?.ForEach(permit => permit.Give(null));
        foreach (ClientConnection connection in Made())
        {
            connection.Sweep(now, options);
        }
    }

    public void Close()
    {
        PoolWaiter[] waiting;
        lock (_gate)
        {
            _isClosed = true;
            waiting = [.. _waiting];
            _waiting.Clear();
        }

        foreach (PoolWaiter permit in waiting)
        {
            permit.Give(null);
        }

        foreach (ClientConnection connection in Made())
        {
            connection.Dispose();
        }
    }

    internal void Abandon(PoolWaiter permit)
    {
        lock (_gate)
        {
            if (permit.Node.List is null)
            {
                return;
            }

            _waiting.Remove(permit.Node);
        }

        permit.Give(null);
    }

    private PoolSlot ChooseLocked()
    {
        PoolSlot best = _slots[0];
        for (int i = 1; i < _slots.Length && best.Calls >= sharedCalls; i++)
        {
            if (_slots[i].Calls < best.Calls)
            {
                best = _slots[i];
            }
        }

        return best;
    }

    /// <summary>All connections, including draining ones that still await responses.</summary>
    private ClientConnection[] Made()
    {
        lock (_gate)
        {
            return [.. _made];
        }
    }

    private async Task<ClientConnection?> DialAsync(PoolSlot slot)
    {
        // Lets the caller store this task before it completes.
        await Task.Yield();
        ClientConnection? connection = await dial().ConfigureAwait(false);
        bool isKept;
        lock (_gate)
        {
            slot.Connecting = null;
            slot.Connection = connection;
            isKept = connection is not null && !_isClosed;
            if (isKept)
            {
                _made.Add(connection!);
            }
        }

        if (isKept)
        {
            _ = RunAsync(connection!);
            return connection;
        }

        connection?.Dispose();
        return null;
    }

    private async Task RunAsync(ClientConnection connection)
    {
        await connection.RunAsync().ConfigureAwait(false);
        lock (_gate)
        {
            _made.Remove(connection);
        }
    }
}

/// <summary>The slot for one connection. Guarded by its pool's lock.</summary>
internal sealed class PoolSlot
{
    public int Calls { get; set; }

    public ClientConnection? Connection { get; set; }

    public Task<ClientConnection?>? Connecting { get; set; }
}

/// <summary>A call that waits for a permit.</summary>
internal sealed class PoolWaiter
{
    private readonly ConnectionPool _connectionPool;
    private readonly TaskCompletionSource<PoolSlot?> _slot = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public PoolWaiter(ConnectionPool connectionPool, long since)
    {
        _connectionPool = connectionPool;
        Since = since;
        Node = new LinkedListNode<PoolWaiter>(this);
    }

    public long Since { get; }

    public LinkedListNode<PoolWaiter> Node { get; }

    /// <summary>Completes with null if the wait failed.</summary>
    public Task<PoolSlot?> Slot => _slot.Task;

    public void Give(PoolSlot? slot) => _slot.TrySetResult(slot);

    public void Abandon() => _connectionPool.Abandon(this);
}
