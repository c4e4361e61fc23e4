namespace Ambry.Metadata.Raft.Groups;

/// <summary>An increasing index that callers can wait for. Thread safe.</summary>
internal sealed class IndexSignal(long value)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource _next = NewSource();
    private long _value = value;
    private Exception? _failure;

    public long Value => Volatile.Read(ref _value);

    public void Advance(long value)
    {
        TaskCompletionSource passed;
        lock (_gate)
        {
            if (value <= _value)
            {
                return;
            }

            Volatile.Write(ref _value, value);
            passed = _next;
            _next = NewSource();
        }

        passed.TrySetResult();
    }

    /// <summary>Stops the index. Waits for a value that it has not reached fail with the cause.</summary>
    public void Fail(Exception cause)
    {
        TaskCompletionSource passed;
        lock (_gate)
        {
            _failure ??= cause;
            passed = _next;
        }

        passed.TrySetResult();
    }

    /// <summary>Completes when the value is at least the index.</summary>
    /// <exception cref="InvalidOperationException">The value will never reach the index.</exception>
    public async ValueTask WaitAsync(long index, CancellationToken token)
    {
        while (Value < index)
        {
            await NextAsync(index, token).ConfigureAwait(false);
        }
    }

    private Task NextAsync(long index, CancellationToken token)
    {
        lock (_gate)
        {
            if (_value >= index)
            {
                return Task.CompletedTask;
            }

            if (_failure is not null)
            {
                throw new InvalidOperationException("The group has stopped.", _failure);
            }

            return _next.Task.WaitAsync(token);
        }
    }

    private static TaskCompletionSource NewSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
