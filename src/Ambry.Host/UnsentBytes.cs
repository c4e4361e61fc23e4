using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Ambry.Host;

/// <summary>
/// Limits the unsent bytes that the kernel buffers per connection. Linux allows megabytes, so hundreds of slow clients
/// arriving together would have all their content read up front. The kernel still controls the bytes in flight, and
/// thus throughput on high-latency links. Stateless.
/// </summary>
internal static class UnsentBytes
{
    private const int Tcp = 6;

    /// <summary>TCP_NOTSENT_LOWAT from linux/tcp.h; connections inherit it from the listening socket.</summary>
    private const int NotSentLowWatermark = 25;

    /// <summary>The limit of a new connection.</summary>
    public const int Max = 256 * 1024;

    /// <summary>
    /// The limit of a client that has proved fast. A congestion control that paces, such as BBR, keeps bytes unsent.
    /// With the smaller limit, the server and the client then wake each other for every few packets.
    /// </summary>
    public const int MaxOfFast = 1024 * 1024;

    public static Socket Listen(EndPoint address)
    {
        Socket socket = SocketTransportOptions.CreateDefaultBoundListenSocket(address);
        Limit(socket, Max);
        return socket;
    }

    /// <exception cref="SocketException">The socket refuses the option.</exception>
    public static void Limit(Socket socket, int bytes)
    {
        if (OperatingSystem.IsLinux())
        {
            socket.SetRawSocketOption(Tcp, NotSentLowWatermark, BitConverter.GetBytes(bytes));
        }
    }
}
