using System.Net.Sockets;

namespace Ambry.Network;

/// <summary>The socket options of both ends. Stateless.</summary>
internal static class SocketSettings
{
    /// <summary>
    /// Frames are already batched, so Nagle's algorithm gains nothing. Keep-alive detects a vanished peer on an idle
    /// connection within half a minute; requests have their own timeouts.
    /// </summary>
    public static void Apply(Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
    }
}
