using System.Globalization;
using System.Net;

namespace Ambry.Control.Access;

/// <summary>
/// Finds the token of an `ambry dev` that the same user started in this folder. The token is sent automatically, but
/// only to a process of that user, so another user listening on the port while the server is down cannot get it. The
/// ownership check works only on Linux. Stateless.
/// </summary>
internal static class LocalToken
{
    private static readonly string Place = Path.Combine("ambry-data", "admin-token");

    /// <summary>Null when there is no token, or it is not safe to send.</summary>
    public static string? TryFind(string host, int port)
    {
        if (!IsLoopback(host) || !File.Exists(Place))
        {
            return null;
        }

        try
        {
            return File.ReadLines("/proc/self/status")
                .FirstOrDefault(line => line.StartsWith("Uid:", StringComparison.Ordinal)) is { } self
                && IsOwner(self.Split('\t')[2], port, Listening())
                    ? File.ReadLines(Place).FirstOrDefault()?.Trim()
                    : null;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // Not Linux, or another user's store: the token must be given explicitly.
            return null;
        }
    }

    /// <summary>Whether the user owns every socket listening on the port.</summary>
    /// <param name="sockets">Lines of /proc/net/tcp: number, local and remote address, state, queues, timer,
    /// retransmissions, user, and more.</param>
    internal static bool IsOwner(string user, int port, IEnumerable<string> sockets)
    {
        const string listens = "0A";
        string suffix = ":" + port.ToString("X4", CultureInfo.InvariantCulture);
        string[] owners = [.. sockets
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(fields => fields.Length > 7 && fields[3] == listens
                && fields[1].EndsWith(suffix, StringComparison.Ordinal))
            .Select(fields => fields[7])];
        return owners.Length > 0 && Array.TrueForAll(owners, owner => owner == user);
    }

    private static IEnumerable<string> Listening() => ((string[])["/proc/net/tcp", "/proc/net/tcp6"])
        .Where(File.Exists).SelectMany(File.ReadLines);

    private static bool IsLoopback(string host) =>
        host == "localhost" || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));
}
