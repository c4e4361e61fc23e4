using Ambry.Protocol;

namespace Ambry.Node.Peers;

/// <summary>
/// Bounds and times the calls that run in this process's storage node, including abandoned ones. As on a connection, a
/// call does not time out while earlier ones finish, because a slow disk has not hung. Thread safe; <c>_gate</c> guards
/// the list of calls that had to wait, so a cached read takes no lock.
/// </summary>
internal sealed class LocalCalls(int callsMax, long bytesMax, TimeProvider time)
{
    private readonly Lock _gate = new();

    // Oldest first.
    private readonly List<Call> _calls = [];
    private readonly BoundedCounter _count = new(callsMax);
    private readonly BoundedCounter _bytes = new(bytesMax);

    /// <summary>Null at a limit. The caller must pass the result to <see cref="End"/>.</summary>
    public Call? TryBegin(int bytes)
    {
        if (!_count.TryAdd(1))
        {
            return null;
        }

        if (_bytes.TryAdd(bytes))
        {
            return new Call(bytes);
        }

        _count.Subtract(1);
        return null;
    }

    public void End(Call call)
    {
        _count.Subtract(1);
        _bytes.Subtract(call.Bytes);
        if (!call.HasWaited)
        {
            return;
        }

        lock (_gate)
        {
            long now = time.GetTimestamp();
            int at = _calls.Count - 1;
            for (; _calls[at] != call; at--)
            {
                _calls[at].MovedAt = now;
            }

            _calls.RemoveAt(at);
        }
    }

    /// <summary>False if the call made no progress within the limit. Call once.</summary>
    public async ValueTask<bool> WaitAsync(Call call, Task work, TimeSpan limit, CancellationToken token)
    {
        if (!work.IsCompleted)
        {
            lock (_gate)
            {
                (call.HasWaited, call.MovedAt) = (true, time.GetTimestamp());
                _calls.Add(call);
            }
        }

        while (!work.IsCompleted && limit - StallOf(call) is { TotalMilliseconds: >= 1 } left)
        {
            await work.WaitAsync(left, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            token.ThrowIfCancellationRequested();
        }

        return work.IsCompleted;
    }

    private TimeSpan StallOf(Call call)
    {
        lock (_gate)
        {
            return time.GetElapsedTime(call.MovedAt);
        }
    }

    internal sealed class Call(int bytes)
    {
        public int Bytes => bytes;

        public bool HasWaited { get; set; }

        /// <summary>When this call began to wait, or an earlier one last ended.</summary>
        public long MovedAt { get; set; }
    }
}
