using Ambry.Protocol;

namespace Ambry.Store;

/// <summary>
/// Lets one change of a blob run at a time; changes of different blobs run together. At most one entry for each change
/// in flight. Guarded by <c>_gate</c>.
/// </summary>
internal sealed class PendingTable
{
    private readonly Lock _gate = new();

    // The value is null until a second change waits, which is rare.
    private readonly Dictionary<BlobId, TaskCompletionSource?> _pending = [];

    /// <summary>Acquires the blob's lock, which <see cref="Exit"/> releases.</summary>
    public ValueTask EnterAsync(BlobId id) => TryEnter(id) ? default : WaitAsync(id);

    /// <summary>Acquires the blob's lock only if it is free.</summary>
    public bool TryEnter(BlobId id)
    {
        lock (_gate)
        {
            return _pending.TryAdd(id, null);
        }
    }

    public void Exit(BlobId id)
    {
        TaskCompletionSource? waiting;
        lock (_gate)
        {
            Invariant.Check(_pending.Remove(id, out waiting));
        }

        waiting?.SetResult();
    }

    private async ValueTask WaitAsync(BlobId id)
    {
        while (true)
        {
            Task other;
            lock (_gate)
            {
                if (_pending.TryAdd(id, null))
                {
                    return;
                }

                other = (_pending[id] ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            }

            await other;
        }
    }
}
