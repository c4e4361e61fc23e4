using System.Net;
using System.Net.Sockets;
using Ambry.Identity.Oidc;

namespace Ambry.Host.Sessions;

/// <summary>
/// Connects to OIDC providers. The guard checks the very addresses that the socket then uses, so a DNS record that
/// changes in between gains nothing.
/// </summary>
internal static class IssuerConnections
{
    /// <summary>Follows no redirect and uses no proxy: either would lead to an address that was not checked.</summary>
    public static SocketsHttpHandler CreateHandler(IssuerGuard guard) => new()
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        ConnectTimeout = IssuerDocuments.TimeLimit,
        PooledConnectionLifetime = TimeSpan.FromMinutes(1),
        ConnectCallback = (context, token) => ConnectAsync(guard, context.InitialRequestMessage.RequestUri!, token),
    };

    private static async ValueTask<Stream> ConnectAsync(IssuerGuard guard, Uri url, CancellationToken token)
    {
        IPAddress[] found = IPAddress.TryParse(url.IdnHost, out IPAddress? literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(url.IdnHost, token);
        IPAddress[] allowed = [.. found.Where(address => guard.Allows(url, address))];
        if (allowed.Length == 0)
        {
            throw new IOException($"{url.Host} has no public address, and oidc.privateOrigins does not list it");
        }

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(allowed, url.Port, token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
