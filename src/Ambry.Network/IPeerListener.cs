using System.Net;

namespace Ambry.Network;

/// <summary>Serves one node's peers. Thread safe. Disposal closes everything at once.</summary>
public interface IPeerListener : IAsyncDisposable
{
    /// <summary>The addresses of unauthenticated connections; empty if authentication is required.</summary>
    IReadOnlyCollection<IPAddress> UnprovenPeers { get; }

    /// <exception cref="System.Net.Sockets.SocketException">The address is in use.</exception>
    void Start();

    /// <summary>Takes no further requests, finishes the running ones within a limit, and closes.</summary>
    Task DrainAsync(CancellationToken token);
}
