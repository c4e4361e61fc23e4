using Ambry.Protocol;

namespace Ambry.Network;

/// <summary>
/// Limits the bytes held at once. Callers queue in FIFO order when the limit is reached, so that large requests do not
/// starve. Thread safe; state guarded by <c>_gate</c>.
/// </summary>
internal sealed class ByteGate(long capacity)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<(TaskCompletionSource Permit, long Bytes)> _waiting = new();
    private long _held;

    public long Held
    {
        get
        {
            lock (_gate)
            {
                return _held;
            }
        }
    }

    /// <summary>Reserves bytes, capped at the capacity. Completes at once if they are available.</summary>
    public async ValueTask TakeAsync(long bytes, CancellationToken token)
    {
        LinkedListNode<(TaskCompletionSource Permit, long Bytes)> node;
        lock (_gate)
        {
            bytes = Math.Min(bytes, capacity);
            if (_waiting.Count == 0 && _held + bytes <= capacity)
            {
                _held += bytes;
                return;
            }

            node = _waiting.AddLast((new(TaskCreationOptions.RunContinuationsAsynchronously), bytes));
        }

        using (token.UnsafeRegister(_ => Abandon(node, token), null))
        {
            await node.Value.Permit.Task.ConfigureAwait(false);
        }
    }

    public void Return(long bytes)
    {
        List<TaskCompletionSource> next = [];
        lock (_gate)
        {
            _held -= Math.Min(bytes, capacity);
            Invariant.Check(_held >= 0);
            while (_waiting.First is { } first && _held + first.Value.Bytes <= capacity)
            {
                _waiting.Remove(first);
                _held += first.Value.Bytes;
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
        }

        node.Value.Permit.SetCanceled(token);

        // This waiter may have blocked smaller ones.
        Return(0);
    }
}
