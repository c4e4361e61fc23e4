using System.Globalization;
using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace Ambry.Host.Connections;

/// <summary>
/// The runtime's threads that wait for socket events. They usually pass each event to the thread pool. The runtime has
/// no public setting for a single socket, so this class sets an internal property; see ADR 0032. Thread safe.
/// </summary>
internal static class SocketThreads
{
    /// <summary>The runtime reads it at the first use of a socket. Without it, thirty cores share one thread.</summary>
    private const string CountVariable = "DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT";

    /// <summary>
    /// Asks for one thread per core. Call it before the process uses a socket. Returns false if the operator has
    /// chosen a count, or if this runtime cannot run a socket's events on these threads.
    /// </summary>
    public static bool TryStartOnePerCore()
    {
        if (!OperatingSystem.IsLinux() || Environment.GetEnvironmentVariable(CountVariable) is { Length: > 0 })
        {
            return false;
        }

        Environment.SetEnvironmentVariable(
            CountVariable, Environment.ProcessorCount.ToString(CultureInfo.InvariantCulture));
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
