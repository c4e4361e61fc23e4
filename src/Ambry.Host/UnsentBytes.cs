using System.Buffers.Binary;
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

    private const int Max = 256 * 1024;

    public static Socket Listen(EndPoint address)
    {
        Socket socket = SocketTransportOptions.CreateDefaultBoundListenSocket(address);
        if (OperatingSystem.IsLinux())
        {
            byte[] value = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(value, Max);
            socket.SetRawSocketOption(Tcp, NotSentLowWatermark, value);
        }

        return socket;
    }
}
