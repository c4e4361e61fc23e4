namespace Ambry.Metadata.Raft.Remote;

/// <summary>How long calls to members may take and how they pause between attempts. Immutable.</summary>
/// <param name="Call">In all, through a fail-over.</param>
/// <param name="Attempt">One of them.</param>
/// <param name="Patient">In all, for steps that must not stop half-way.</param>
internal sealed record RemoteLimits(TimeSpan Call, TimeSpan Attempt, TimeSpan Patient)
{
    /// <summary>The first pause when nobody leads; doubles up to <see cref="PauseMax"/>, each with jitter.</summary>
    public TimeSpan PauseMin { get; init; } = TimeSpan.FromMilliseconds(20);

    public TimeSpan PauseMax { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// When others name a leader that this process cannot reach for this long, which is more than an election takes,
    /// they are asked to pass the request on; once that has helped, later ones go that way at once.
    /// </summary>
    public TimeSpan ForwardAfter { get; init; } = TimeSpan.FromSeconds(2.5);
}
