using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Ambry.Network;

/// <summary>
/// Connects to other HTTP servers. The guard checks the very addresses that the socket then uses, so a DNS record that
/// changes in between gains nothing.
/// </summary>
public static class OutboundConnections
{
    /// <summary>Below the idle timeouts of NAT gateways and load balancers, which begin at a minute.</summary>
    private const int KeepAliveSeconds = 30;

    private const int KeepAliveProbes = 3;

    /// <summary>
    /// For the store's own machines and sites: it follows no redirect and uses no proxy. Other servers are reached with
    /// <see cref="OutboundNetwork.CreateHandler"/>.
    /// </summary>
    public static SocketsHttpHandler CreateHandler(OutboundGuard guard, TimeSpan connectLimit) =>
        CreateHandler(guard, connectLimit, OutboundNetwork.Direct);

    /// <summary>For a broker's WebSocket. It has no guard, and takes its proxy from the environment.</summary>
    public static SocketsHttpHandler CreateHandler(SslClientAuthenticationOptions tls) =>
        new() { SslOptions = tls, AllowAutoRedirect = false, MeterFactory = new ClosedMeters() };

    internal static SocketsHttpHandler CreateHandler(OutboundGuard guard, TimeSpan limit, OutboundNetwork via) => new()
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        MeterFactory = new ClosedMeters(),
        ConnectTimeout = limit,
        PooledConnectionLifetime = TimeSpan.FromMinutes(1),
        ConnectCallback = (call, token) => ConnectAsync(via, guard, call.InitialRequestMessage.RequestUri!, token),
    };

    /// <summary>Turns on TCP keep-alive for the connections of a handler of this class.</summary>
    public static void UseKeepAlive(SocketsHttpHandler handler)
    {
        var connect = handler.ConnectCallback!;
        handler.ConnectCallback = async (context, token) =>
        {
            var stream = (NetworkStream)await connect(context, token);
            UseKeepAlive(stream.Socket);
            return stream;
        };
    }

    /// <summary>Keeps an idle connection open through firewalls, and closes it if the other end is gone.</summary>
    public static void UseKeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(
            SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds / KeepAliveProbes);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
    }

    private static async ValueTask<Stream> ConnectAsync(
        OutboundNetwork network, OutboundGuard guard, Uri url, CancellationToken token)
    {
        IPAddress[] found = await network.ResolveAsync(url.IdnHost, token);
        IPAddress[] allowed = [.. found.Where(address => guard.Allows(url, address))];
        if (allowed.Length == 0)
        {
            throw new IOException(guard.Explain(url));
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
