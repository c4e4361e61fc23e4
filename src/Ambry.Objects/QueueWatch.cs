namespace Ambry.Objects;

/// <summary>
/// Watches the garbage queue of a shard that another process leads. The leader may fail to process it, because it runs
/// an older release or cannot reach the data nodes. If the head of the queue is stuck for long, this process takes over
/// until no work is left. Concurrent takeovers are harmless. One caller at a time.
/// </summary>
internal sealed class QueueWatch(TimeProvider time)
{
    /// <summary>Blob deletion is not urgent, and a new leader resumes the queue much sooner.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(15);

    private static readonly TimeSpan LookEvery = TimeSpan.FromMinutes(1);

    private ulong? _head;
    private long _since;
    private long? _lookedAt;

    /// <summary>Whether this process has taken over the queue.</summary>
    public bool IsStandingIn { get; private set; }

    /// <param name="readHead">The first item's sequence; null for an empty queue.</param>
    public async ValueTask LookAsync(Func<ValueTask<ulong?>> readHead)
    {
        if (IsStandingIn || (_lookedAt is { } last && time.GetElapsedTime(last) < LookEvery))
        {
            return;
        }

        _lookedAt = time.GetTimestamp();
        var head = await readHead();
        if (head is null || head != _head)
        {
            (_head, _since) = (head, _lookedAt.Value);
            return;
        }

        IsStandingIn = time.GetElapsedTime(_since) >= Patience;
    }

    /// <summary>Records a run. A run that completed nothing ends the takeover.</summary>
    public void Ran(int done)
    {
        if (done == 0)
        {
            Reset();
        }
    }

    /// <summary>Resets the watch when this process leads the shard or no takeover is needed.</summary>
    public void Reset() => (IsStandingIn, _head, _lookedAt) = (false, null, null);
}
