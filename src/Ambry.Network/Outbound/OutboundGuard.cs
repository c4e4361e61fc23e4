using System.Net;

namespace Ambry.Network;

/// <summary>
/// Decides which servers the product may call. A user can name some of them, such as an OIDC provider, so it allows
/// only HTTPS and public addresses, except at the origins that the operator lists. Immutable.
/// </summary>
/// <param name="listKey">The configuration key that lists the origins, for messages.</param>
public sealed class OutboundGuard(IEnumerable<string> privateOrigins, string listKey)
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

    /// <summary>Link-local and multicast ranges, and the other addresses of clouds' instance metadata.</summary>
    private static readonly IPNetwork[] NoServers =
    [
        .. ("0.0.0.0/8 100.100.100.200/32 168.63.129.16/32 169.254.0.0/16 192.0.0.0/24 224.0.0.0/3 ::/128 "
            + "64:ff9b::a9fe:0/112 fd00:ec2::/32 fd20:ce::254/128 fe80::/10 ff00::/8")
            .Split(' ').Select(range => IPNetwork.Parse(range)),
    ];

    /// <summary>The names of instance metadata, which may resolve only at a proxy.</summary>
    private static readonly string[] NoServerNames =
        ["metadata", "metadata.goog", "metadata.google.internal", "instance-data", "instance-data.ec2.internal"];

    private readonly HashSet<string> _privateOrigins = [.. privateOrigins.Select(origin => OriginOf(new Uri(origin)))];

    public string ListKey => listKey;

    /// <summary>
    /// Whether the origins come from an admin call instead of the configuration. They may then be private, but never
    /// an address from which a cloud hands out the machine's credentials.
    /// </summary>
    public bool IsListedByCall { get; init; }

    /// <summary>Whether the names below an origin's host count as listed, as S3's virtual hosts need.</summary>
    public bool IncludesSubdomains { get; init; }

    /// <summary>Whether a text is a scheme, a host and an optional port.</summary>
    public static bool IsOrigin(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url)
        && url is { Scheme: "https" or "http", UserInfo: "", PathAndQuery: "/", Fragment: "" };

    /// <summary>Checks the scheme; the address is known only when a handler connects.</summary>
    public bool Allows(Uri url) => url.UserInfo.Length == 0 && (url.Scheme == Uri.UriSchemeHttps || IsListed(url));

    public bool Allows(Uri url, IPAddress address) =>
        IsListed(url)
            ? !IsListedByCall || !NoServers.Any(range => range.Contains(Unmap(address)))
            : url.Scheme == Uri.UriSchemeHttps && IsPublic(address);

    public bool IsListed(Uri url) => _privateOrigins.Contains(OriginOf(url))
        || (IncludesSubdomains && _privateOrigins.Any(origin => origin.Split("://") is [var scheme, var server]
            && scheme == url.Scheme && OriginOf(url).EndsWith($".{server}", StringComparison.Ordinal)));

    public static bool IsPublic(IPAddress address) =>
        Routed.Any(range => range.Contains(Unmap(address))) && !Special.Any(range => range.Contains(Unmap(address)));

    /// <summary>Whether a proxy may be given a name that has no address here.</summary>
    internal bool AllowsUnresolved(Uri url) =>
        IsListed(url) && !(IsListedByCall && NoServerNames.Contains(url.IdnHost.TrimEnd('.')));

    /// <summary>Words the refusal of a URL's addresses.</summary>
    internal string Explain(Uri url) => IsListedByCall
        ? $"{url.Host} has a link-local or reserved address, which {listKey} cannot be"
        : $"{url.Host} {(url.Scheme == Uri.UriSchemeHttps ? "has no public address" : "is not HTTPS")}, "
            + $"and {listKey} does not list it";

    private static IPAddress Unmap(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private static string OriginOf(Uri url) => $"{url.Scheme}://{url.IdnHost}:{url.Port}";
}
