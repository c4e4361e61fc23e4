namespace Ambry.Metadata.Raft.Remote;

/// <summary>Timeouts and back-off for calls to members. Immutable.</summary>
/// <param name="Call">The total, including a failover.</param>
/// <param name="Attempt">One attempt.</param>
/// <param name="WithRetry">The total for steps that must not stop half-way.</param>
internal sealed record RemoteLimits(TimeSpan Call, TimeSpan Attempt, TimeSpan WithRetry)
{
    /// <summary>
    /// The first pause while there is no leader; doubles up to <see cref="PauseMax"/>, each with jitter.
    /// </summary>
    public TimeSpan PauseMin { get; init; } = TimeSpan.FromMilliseconds(20);

    public TimeSpan PauseMax { get; init; } = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// Relay a request when the hinted leader has been unreachable for this long, which exceeds an election. After a
    /// successful relay, later requests are relayed at once.
    /// </summary>
    public TimeSpan ForwardAfter { get; init; } = TimeSpan.FromSeconds(2.5);
}
