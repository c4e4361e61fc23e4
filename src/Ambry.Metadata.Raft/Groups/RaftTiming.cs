namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// The timeouts of Raft groups, derived from the election timeout. A vote waits for every member, so a request must
/// time out well before an election does. Immutable.
/// </summary>
internal sealed record RaftTiming
{
    /// <param name="election">The minimum time without a heartbeat before an election starts.</param>
    public static RaftTiming For(TimeSpan election) => new()
    {
        ElectionMinMilliseconds = (int)election.TotalMilliseconds,
        ElectionMaxMilliseconds = (int)(election.TotalMilliseconds * 1.6),
        RequestTimeout = election * 0.45,
        ConnectTimeout = election * 0.3,
        QuorumTimeout = election * 3.2,
        ProposalTimeout = election * 5,
        ReadTimeout = election * 3,
        MemberTimeout = TimeSpan.FromSeconds(Math.Max(20, election.TotalSeconds * 10)),
    };

    public int ElectionMinMilliseconds { get; init; } = 1000;

    public int ElectionMaxMilliseconds { get; init; } = 1600;

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromMilliseconds(450);

    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// How long a leader stays without answers from a majority. Followers whose disks are slow start no election while
    /// they write, so this exceeds the election timeout; followers that lost the leader replace it sooner.
    /// </summary>
    public TimeSpan QuorumTimeout { get; init; } = TimeSpan.FromMilliseconds(3200);

    /// <summary>
    /// How long a leader serves local reads after the start of a round that a majority acknowledged. Those members vote
    /// for no other candidate for the minimum election timeout; the difference allows for clock drift.
    /// </summary>
    public TimeSpan ReadLease => TimeSpan.FromMilliseconds(ElectionMinMilliseconds * 0.7);

    /// <summary>The timeout of a proposal, after which its outcome is unknown. It outlasts a failover.</summary>
    public TimeSpan ProposalTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The timeout of a read.</summary>
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The timeout of a membership change, after which the caller retries.</summary>
    public TimeSpan MemberTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The number of requests within which a new member must catch up. A retry keeps its progress.</summary>
    public int CatchUpRounds { get; init; } = 50;

    /// <summary>
    /// How often members check whether leadership is spread evenly, and whether a group has to be restarted.
    /// </summary>
    public TimeSpan SupervisionPeriod { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan ElectionMin => TimeSpan.FromMilliseconds(ElectionMinMilliseconds);

    public TimeSpan ElectionMax => TimeSpan.FromMilliseconds(ElectionMaxMilliseconds);
}
