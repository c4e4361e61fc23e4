namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Bounds of time of Raft groups, as consequences of one: a leader that is not heard for an election time-out is
/// replaced. Voting waits for every member, so a request must end well before that. Immutable.
/// </summary>
internal sealed record RaftTiming
{
    /// <param name="election">The shortest time without a leader's word after which another one is elected.</param>
    public static RaftTiming For(TimeSpan election) => new()
    {
        ElectionMinMilliseconds = (int)election.TotalMilliseconds,
        ElectionMaxMilliseconds = (int)(election.TotalMilliseconds * 1.6),
        RequestTimeout = election * 0.45,
        ConnectTimeout = election * 0.3,
    };

    public int ElectionMinMilliseconds { get; init; } = 1000;

    public int ElectionMaxMilliseconds { get; init; } = 1600;

    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromMilliseconds(450);

    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>For so long after the start of a round that a majority answered, a leader reads without asking. Members
    /// that heard it vote for nobody else for the shortest election time-out; the rest is room for clocks that run
    /// apart.</summary>
    public TimeSpan ReadLease => TimeSpan.FromMilliseconds(ElectionMinMilliseconds * 0.7);

    /// <summary>After this a proposal is given up; whether it takes effect is not known.</summary>
    public TimeSpan ProposalTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>After this a read is given up.</summary>
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>After this a change of membership is given up, to be asked for again.</summary>
    public TimeSpan MemberTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Requests within which a new member has to catch up; then it is to be asked for again, from where it
    /// got.</summary>
    public int CatchUpRounds { get; init; } = 50;

    /// <summary>How often members look whether leadership is spread evenly, and whether a group has to be
    /// restarted.</summary>
    public TimeSpan SupervisionPeriod { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan ElectionMax => TimeSpan.FromMilliseconds(ElectionMaxMilliseconds);
}
