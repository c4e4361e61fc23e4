namespace Ambry.Host.Connections;

/// <summary>A listener's connection limits and its timeouts for unauthenticated connections. Immutable.</summary>
/// <param name="Listener">The metric label, from a small fixed set.</param>
/// <param name="Max">The limit for all connections.</param>
/// <param name="TrustedMax">The limit for authenticated connections. The rest is left for unauthenticated ones, such as
/// health probes.</param>
internal sealed record ConnectionLimits(string Listener, int Max, int TrustedMax)
{
    /// <summary>The timeout for a request's first byte, including the handshake. Slow links need seconds.</summary>
    public TimeSpan BeginLimit { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The minimum age of an unauthenticated connection before one from the same address may evict it. When thousands
    /// of clients connect at once, as after a restart, the first ones must be able to finish.
    /// </summary>
    public TimeSpan Grace { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Reserves no slots: any client may use any, as clients behind one proxy need.</summary>
    public static ConnectionLimits Of(string listener, int max) => new(listener, max, max);

    public ConnectionLimits AtMost(int max) =>
        this with { Max = Math.Min(Max, max), TrustedMax = Math.Min(TrustedMax, max) };
}
