using System.Net;
using System.Text;
using Ambry.Network;

namespace Ambry.Feed.Targets;

/// <summary>
/// Applies the outbound guard to targets. Only operators define them, so they may be private, but they are never an
/// address from which a cloud hands out the machine's credentials.
/// </summary>
internal static class TargetAddresses
{
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ResolveLimit = TimeSpan.FromSeconds(6);

    public static HttpMessageHandler CreateHandler(Uri url, TargetSettings settings, int connectionsMax) =>
        settings.Network.CreateHandler(GuardOf(url), ConnectLimit, pool =>
        {
            pool.SslOptions = settings.LoadTls("cert_authority", "client_cert", "client_key");
            pool.RequestHeaderEncodingSelector = pool.ResponseHeaderEncodingSelector = (_, _) => Encoding.UTF8;
            pool.MaxConnectionsPerServer = connectionsMax;
        });

    /// <summary>
    /// For the client libraries that resolve names themselves. A name without an address passes: a broker's name
    /// vanishes with its container while the others serve, and some names resolve only at a proxy.
    /// </summary>
    /// <exception cref="FormatException">A name has a forbidden address.</exception>
    public static Task CheckAsync(IEnumerable<DnsEndPoint> servers, CancellationToken token) =>
        Task.WhenAll(servers.Select(async server =>
        {
            Uri url = new UriBuilder(Uri.UriSchemeHttp, server.Host, server.Port).Uri;
            IPAddress[] found = await OutboundNetwork.Direct.FindAddressesAsync(server.Host, ResolveLimit, token);
            if (!found.All(address => GuardOf(url).Allows(url, address)))
            {
                throw new FormatException(
                    $"{server.Host} has a link-local or reserved address, which a target cannot be");
            }
        }));

    private static OutboundGuard GuardOf(Uri url) =>
        new([url.GetLeftPart(UriPartial.Authority)], "a target") { IsListedByCall = true, IncludesSubdomains = true };
}
