using System.Net;

namespace Ambry.Network;

/// <summary>Chooses the proxy for a URL by the rules of Go's HTTP client, which MinIO uses. Immutable.</summary>
/// <param name="exceptions">The entries of NO_PROXY.</param>
public sealed class OutboundProxy(Uri? forHttp, Uri? forHttps, IReadOnlyList<string> exceptions)
{
    public Uri? ForHttp { get; init; } = forHttp;

    public Uri? ForHttps { get; init; } = forHttps;

    public IReadOnlyList<string> Exceptions { get; init; } = exceptions;

    /// <summary>
    /// False if only the environment names the proxy, which may be meant for other programs. A private address is then
    /// called directly first, and either route stands in when the other cannot connect.
    /// </summary>
    public bool IsRequired { get; init; }

    /// <summary>Parses a URL, or HOST:PORT. Returns null for any other text.</summary>
    public static Uri? ParseUrl(string text) =>
        Uri.TryCreate(text.Contains("://") ? text : $"http://{text}", UriKind.Absolute, out Uri? url)
        && url is { Scheme: "http" or "https" or "socks5" or "socks5h", Host.Length: > 0 }
            ? url
            : null;

    /// <summary>Returns null for a direct connection.</summary>
    public Uri? Find(Uri url) =>
        url.IsLoopback || Exceptions.Any(entry => Matches(entry.Trim().ToLowerInvariant(), url)) ? null
        : url.Scheme == Uri.UriSchemeHttps ? ForHttps
        : ForHttp;

    private static bool Matches(string entry, Uri url)
    {
        IPAddress? address = IPAddress.TryParse(url.IdnHost, out IPAddress? literal) ? literal : null;
        if (IPNetwork.TryParse(entry, out IPNetwork range))
        {
            return address is not null && range.Contains(address);
        }

        if (IPEndPoint.TryParse(entry, out IPEndPoint? server))
        {
            return server.Address.Equals(address) && (server.Port == 0 || server.Port == url.Port);
        }

        // A leading dot leaves out the domain itself.
        string[] parts = entry.Split(':', 2);
        string domain = parts[0].StartsWith("*.", StringComparison.Ordinal) ? parts[0][1..] : parts[0];
        bool isWithin = domain is ['.', ..]
            ? url.IdnHost.EndsWith(domain, StringComparison.Ordinal)
            : domain != "" && $".{url.IdnHost}".EndsWith($".{domain}", StringComparison.Ordinal);
        return entry == "*" || (address is null && isWithin && (parts is [_] || parts[1] == $"{url.Port}"));
    }
}
