using System.Net;
using Ambry.Network;

namespace Ambry.Feed.Targets;

/// <summary>
/// Applies the outbound guard to targets. Only operators define them, so they may be private, but they are never an
/// address from which a cloud hands out the machine's credentials.
/// </summary>
internal static class TargetAddresses
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    public static SocketsHttpHandler CreateHandler(Uri url) =>
        OutboundConnections.CreateHandler(GuardOf(url), ConnectLimit);

    /// <summary>For the client libraries that resolve names themselves.</summary>
    /// <exception cref="FormatException">A name has a forbidden address.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">A name does not resolve.</exception>
    public static async Task CheckAsync(IEnumerable<DnsEndPoint> servers, CancellationToken token)
    {
        foreach (DnsEndPoint server in servers)
        {
            Uri url = new UriBuilder(Uri.UriSchemeHttp, server.Host, server.Port).Uri;
            IPAddress[] found = IPAddress.TryParse(server.Host, out IPAddress? literal)
                ? [literal]
                : await Dns.GetHostAddressesAsync(server.Host, token);
            if (!found.All(address => GuardOf(url).Allows(url, address)))
            {
                throw new FormatException(
                    $"{server.Host} has a link-local or reserved address, which a target cannot be");
            }
        }
    }

    private static OutboundGuard GuardOf(Uri url) =>
        new([url.GetLeftPart(UriPartial.Authority)], "a target") { IsListedByCall = true };
}
