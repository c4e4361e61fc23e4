using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Ambry.Network;

/// <summary>
/// Connects to servers that only the configuration can name, so no guard applies. A failure is an IOException.
/// </summary>
public static class ConfiguredServers
{
    public static ValueTask<Stream> ConnectAsync(string host, int port, CancellationToken token) => ConnectAsync(
        () => new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }, new DnsEndPoint(host, port), token);

    public static ValueTask<Stream> ConnectAsync(string socketPath, CancellationToken token) => ConnectAsync(
        () => new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
        new UnixDomainSocketEndPoint(socketPath),
        token);

    public static async ValueTask<Stream> ConnectAsync(
        string host, int port, SslClientAuthenticationOptions tls, CancellationToken token)
    {
        var secure = new SslStream(await ConnectAsync(host, port, token));
        try
        {
            await secure.AuthenticateAsClientAsync(tls, token);
            return secure;
        }
        catch
        {
            await secure.DisposeAsync();
            throw;
        }
    }

    private static async ValueTask<Stream> ConnectAsync(Func<Socket> create, EndPoint server, CancellationToken token)
    {
        Socket? socket = null;
        try
        {
            socket = create();
            await socket.ConnectAsync(server, token);
            var stream = new NetworkStream(socket, ownsSocket: true);
            socket = null;
            return stream;
        }
        catch (SocketException fault)
        {
            // The runtime reports a missing socket file as an address that cannot be assigned.
            bool isMissing = server is not DnsEndPoint && fault.SocketErrorCode == SocketError.AddressNotAvailable;
            throw new IOException(isMissing ? "The socket does not exist" : fault.Message, fault);
        }
        finally
        {
            socket?.Dispose();
        }
    }
}
