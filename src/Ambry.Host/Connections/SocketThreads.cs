using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Ambry.Host.Connections;

/// <summary>
/// The runtime's threads that wait for socket events. They usually pass each event to the thread pool. The runtime has
/// no public setting for a single socket, so this class sets an internal property; see ADR 0032. Thread safe.
/// </summary>
internal static class SocketThreads
{
    /// <summary>Whether this runtime can run a socket's events on these threads. Asking starts the threads.</summary>
    public static bool CanRunInline()
    {
        try
        {
            using var trial = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            SetInline(trial, false);
            return true;
        }
        catch (Exception fault) when (fault is MissingMethodException or SocketException)
        {
            return false;
        }
    }

    /// <summary>Chooses whether the socket's next events run on its socket thread or on the thread pool.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_PreferInlineCompletions")]
    public static extern void SetInline(Socket socket, bool isInline);
}
