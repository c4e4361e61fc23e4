namespace Ambry.Node.Peers;

/// <summary>
/// Bounds and times the calls that run in this process's storage node, including abandoned ones. As on a connection, a
/// call does not time out while earlier ones finish, because a slow disk has not hung. Thread safe; state guarded by
/// <c>_gate</c>.
/// </summary>
internal sealed class LocalCalls(int callsMax, long bytesMax, TimeProvider time)
{
    private readonly Lock _gate = new();

    // Oldest first.
    private readonly List<Call> _calls = [];
    private long _bytes;

    /// <summary>Null at a limit. The caller must pass the result to <see cref="End"/>.</summary>
    public Call? TryBegin(int bytes)
    {
        lock (_gate)
        {
            if (_calls.Count >= callsMax || _bytes + bytes > bytesMax)
            {
                return null;
            }

            _bytes += bytes;
            _calls.Add(new Call(bytes) { MovedAt = time.GetTimestamp() });
            return _calls[^1];
        }
    }

    public void End(Call call)
    {
        lock (_gate)
        {
            long now = time.GetTimestamp();
            int at = _calls.Count - 1;
            for (; _calls[at] != call; at--)
            {
                _calls[at].MovedAt = now;
            }

            _calls.RemoveAt(at);
            _bytes -= call.Bytes;
        }
    }

    /// <summary>False if the call made no progress within the limit.</summary>
    public async ValueTask<bool> WaitAsync(Call call, Task work, TimeSpan limit, CancellationToken token)
    {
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

        /// <summary>When this call began, or an earlier one last ended.</summary>
        public long MovedAt { get; set; }
    }
}
