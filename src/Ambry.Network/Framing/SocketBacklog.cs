using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Ambry.Network;

/// <summary>
/// How much of a socket's output the peer's TCP stack has acknowledged. A write completes when the kernel has the
/// bytes, which may be megabytes and many seconds ahead of the peer. Stateless.
/// </summary>
/// <param name="AckedBytes">Acknowledged since the connection was made, encryption included.</param>
/// <param name="IsEmpty">Whether no bytes are in flight.</param>
internal readonly record struct SocketBacklog(long AckedBytes, bool IsEmpty)
{
    // struct tcp_info of linux/tcp.h, whose field offsets are stable.
    private const int TcpLevel = 6;
    private const int TcpInfoOption = 11;
    private const int UnackedOffset = 24;
    private const int AckedBytesOffset = 120;
    private const int UnsentBytesOffset = 144;
    private const int InfoLength = UnsentBytesOffset + sizeof(uint);

    /// <summary>Returns null if the system does not report it or the socket is closed.</summary>
    public static SocketBacklog? TryRead(Socket socket)
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        try
        {
            Span<byte> info = stackalloc byte[InfoLength];
            return socket.GetRawSocketOption(TcpLevel, TcpInfoOption, info) < InfoLength
                ? null
                : new SocketBacklog(
                    MemoryMarshal.Read<long>(info[AckedBytesOffset..]),
                    MemoryMarshal.Read<uint>(info[UnackedOffset..]) == 0
                        && MemoryMarshal.Read<uint>(info[UnsentBytesOffset..]) == 0);
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
            return null;
        }
    }
}
