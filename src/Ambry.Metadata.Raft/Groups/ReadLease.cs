namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// The period in which a leader may serve reads locally. A member that received a heartbeat votes for no other
/// candidate for the minimum election timeout. So no other leader exists within that time of the oldest request that a
/// majority acknowledged. Expiry uses clocks, not a timer, so a paused process or machine finds its lease expired when
/// it resumes. Thread safe.
/// </summary>
/// <param name="length">Well below the minimum election timeout, to allow for clock drift.</param>
internal sealed class ReadLease(LeaseClock clock, TimeSpan length)
{
    private Grant? _grant;
    private int _isRenewing;

    public bool Holds(long term) => Age(term) < length;

    /// <summary>
    /// Returns true to one caller once half of the lease has passed. That caller should contact a majority and then
    /// call <see cref="EndRenewal"/>, so a busy leader's reads never wait.
    /// </summary>
    public bool TryBeginRenewal(long term) =>
        Age(term) > length / 2 && Interlocked.Exchange(ref _isRenewing, 1) == 0;

    public void EndRenewal() => Volatile.Write(ref _isRenewing, 0);

    /// <summary>
    /// Renews the lease after a majority confirmed this term's leader, from the send time of the earliest request.
    /// </summary>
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

    /// <summary>The time since the last renewal in a term; the largest value if there was none.</summary>
    public TimeSpan Age(long term) => Volatile.Read(ref _grant) is { } grant && grant.Term == term
        ? clock.ElapsedSince(grant.Asked)
        : TimeSpan.MaxValue;

    private sealed record Grant(long Term, LeaseInstant Asked);
}
