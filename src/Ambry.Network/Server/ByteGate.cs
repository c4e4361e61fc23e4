using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Limits the bytes held at once. Callers queue in FIFO order when the limit is reached, so that large requests do not
/// starve. Thread safe; <c>_gate</c> guards the queue, and is not taken while the queue is empty.
/// </summary>
internal sealed class ByteGate(long capacity)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<(TaskCompletionSource Permit, long Bytes)> _waiting = new();
    private readonly BoundedCounter _held = new(capacity);
    private int _waiterCount;

    public long Held => _held.Value;

    /// <summary>Reserves bytes, capped at the capacity. Completes at once if they are available.</summary>
    public async ValueTask TakeAsync(long bytes, CancellationToken token)
    {
        bytes = Math.Min(bytes, capacity);
        if (Volatile.Read(ref _waiterCount) == 0 && _held.TryAdd(bytes))
        {
            return;
        }

        LinkedListNode<(TaskCompletionSource Permit, long Bytes)> node;
        lock (_gate)
        {
            node = _waiting.AddLast((new(TaskCreationOptions.RunContinuationsAsynchronously), bytes));
            Interlocked.Increment(ref _waiterCount);
        }

        // Bytes may have been returned before this caller was counted.
        Return(0);
        using (token.UnsafeRegister(_ => Abandon(node, token), null))
        {
            await node.Value.Permit.Task.ConfigureAwait(false);
        }
    }

    public void Return(long bytes)
    {
        Invariant.Check(_held.Subtract(Math.Min(bytes, capacity)) >= 0);
        if (Volatile.Read(ref _waiterCount) == 0)
        {
            return;
        }

        List<TaskCompletionSource> next = [];
        lock (_gate)
        {
            while (_waiting.First is { } first && _held.TryAdd(first.Value.Bytes))
            {
                _waiting.Remove(first);
                Interlocked.Decrement(ref _waiterCount);
                next.Add(first.Value.Permit);
            }
        }

        next.ForEach(permit => permit.SetResult());
    }

    private void Abandon(LinkedListNode<(TaskCompletionSource Permit, long Bytes)> node, CancellationToken token)
    {
        lock (_gate)
        {
            if (node.List is null)
            {
                return;
            }

            _waiting.Remove(node);
            Interlocked.Decrement(ref _waiterCount);
        }

        node.Value.Permit.SetCanceled(token);

        // This waiter may have blocked smaller ones.
        Return(0);
    }
}
