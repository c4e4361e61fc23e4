using System.Net;
using Ambry.Access;

namespace Ambry.Identity.Oidc;

/// <summary>
/// Decides which URLs the gateway may fetch for an OIDC provider. Any account can name a provider, so the gateway uses
/// only HTTPS and public addresses, except at the origins that the operator lists. Immutable.
/// </summary>
internal sealed class IssuerGuard(IEnumerable<string> privateOrigins)
{
    private static readonly IPNetwork[] Routed = [IPNetwork.Parse("0.0.0.0/0"), IPNetwork.Parse("2000::/3")];

    /// <summary>
    /// IANA's special-purpose ranges, those that embed an IPv4 address, and the public address of Azure's host agent.
    /// </summary>
    private static readonly IPNetwork[] Special =
    [
        .. ("0.0.0.0/8 10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 168.63.129.16/32 169.254.0.0/16 172.16.0.0/12 192.0.0.0/24 "
            + "192.0.2.0/24 192.88.99.0/24 192.168.0.0/16 198.18.0.0/15 198.51.100.0/24 203.0.113.0/24 224.0.0.0/3 "
            + "2001::/23 2001:db8::/32 2002::/16 3fff::/20").Split(' ').Select(range => IPNetwork.Parse(range)),
    ];

    private readonly HashSet<string> _privateOrigins = [.. privateOrigins.Select(origin => OriginOf(new Uri(origin)))];

    /// <summary>Whether a text is a scheme, a host and an optional port.</summary>
    public static bool IsOrigin(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
        && url is { Scheme: "https" or "http", UserInfo: "", PathAndQuery: "/", Fragment: "" };

    /// <summary>Checks the scheme; the address is known only when the gateway connects.</summary>
    public bool Allows(Uri url) => url.UserInfo.Length == 0 && (url.Scheme == Uri.UriSchemeHttps || IsListed(url));

    public bool Allows(Uri url, IPAddress address) => IsListed(url) || IsPublic(AddressRanges.Unmap(address));

    public bool IsListed(Uri url) => _privateOrigins.Contains(OriginOf(url));

    private static bool IsPublic(IPAddress address) =>
        Routed.Any(range => range.Contains(address)) && !Special.Any(range => range.Contains(address));

    private static string OriginOf(Uri url) => $"{url.Scheme}://{url.IdnHost}:{url.Port}";
}
