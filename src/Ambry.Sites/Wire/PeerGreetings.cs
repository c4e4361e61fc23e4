namespace Ambry.Sites.Wire;

/// <summary>
/// Keeps a connection to each peer ready. A first call connects and compiles, which can take longer than a client's
/// read waits for the peers. One caller at a time.
/// </summary>
internal sealed class PeerGreetings(SiteServices services, CancellationToken stopping)
{
    /// <summary>Below the time after which the link closes an idle connection.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    private readonly Dictionary<SiteClient, Task> _rounds = [];

    public Task Ended => Task.WhenAll(_rounds.Values.Select(Lanes.EndOfAsync));

    /// <summary>Calls the peers that are due, and waits for none.</summary>
    /// <returns>The cause if an earlier call has failed for another reason than the link or the peer.</returns>
    public string? Renew(IEnumerable<SiteClient> peers)
    {
        string? fault = null;
        foreach (var peer in peers.Where(one => !_rounds.TryGetValue(one, out var round) || round.IsCompleted))
        {
            fault ??= _rounds.GetValueOrDefault(peer)?.Exception?.GetBaseException().Message;
            _rounds[peer] = GreetAsync(peer);
        }

        return fault;
    }

    private async Task GreetAsync(SiteClient peer) =>
        await services.DelayAsync(await peer.GreetAsync(stopping) ? Pause : RetryPause, stopping);
}
