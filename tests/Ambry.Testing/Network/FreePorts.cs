using System.Net;
using System.Net.Sockets;

namespace Ambry.Testing.Network;

/// <summary>
/// Ports of the loopback that nobody listens at: none twice in a run, and none of those that the system gives to
/// outgoing connections, or that tools/local-cluster chooses from. Thread safe.
/// </summary>
public static class FreePorts
{
    private static readonly Lock Gate = new();

    // Runs beside each other begin at different places.
    private static int _next = Environment.ProcessId * 64;

    public static int Next() => Next(first: 12_000, count: 8_000);

    /// <summary>For a program that tests start: it must not take the port of a stopped server of theirs.</summary>
    public static int NextApart() => Next(first: 10_000, count: 2_000);

    private static int Next(int first, int count)
    {
        lock (Gate)
        {
            for (int tries = 0; tries < count; tries++)
            {
                int port = first + (_next++ % count);
                if (IsFree(port))
                {
                    return port;
                }
            }
        }

        throw new InvalidOperationException("Every port is taken.");
    }

    private static bool IsFree(int port)
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
