namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// How long a leader may answer reads alone. A member that heard its leader votes for nobody else for the shortest
/// election time-out, so for less than that since the oldest question that a majority answered there is no other
/// leader. The clocks alone decide, no timer: a process or a machine that was stopped finds its lease over when it goes
/// on. Thread safe.
/// </summary>
/// <param name="length">Well below the shortest election time-out: clocks may run apart.</param>
internal sealed class ReadLease(LeaseClock clock, TimeSpan length)
{
    private Grant? _grant;
    private int _isRenewing;

    public bool Holds(long term) => Age(term) < length;

    /// <summary>
    /// True for one caller of those who find more than half of the lease gone: it should ask a majority again, and call
    /// <see cref="EndRenewal"/> then. So a busy leader's reads never wait.
    /// </summary>
    public bool TryBeginRenewal(long term) =>
        Age(term) > length / 2 && Interlocked.Exchange(ref _isRenewing, 1) == 0;

    public void EndRenewal() => Volatile.Write(ref _isRenewing, 0);

    /// <summary>A majority confirmed the leader of this term; the first of them was asked at this instant.</summary>
    public void Renew(long term, LeaseInstant asked)
    {
        var grant = new Grant(term, asked);
        Grant? present;
        do
        {
            present = Volatile.Read(ref _grant);
            if (present is not null
                && (present.Term > term
                    || (present.Term == term && present.Asked.Timestamp >= asked.Timestamp)))
            {
                return;
            }
        }
        while (Interlocked.CompareExchange(ref _grant, grant, present) != present);
    }

    private TimeSpan Age(long term) => Volatile.Read(ref _grant) is { } grant && grant.Term == term
        ? clock.ElapsedSince(grant.Asked)
        : TimeSpan.MaxValue;

    private sealed record Grant(long Term, LeaseInstant Asked);
}
