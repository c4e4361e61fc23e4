using System.Net;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway;

/// <summary>
/// Restricts an unauthenticated listener to local callers: it binds a loopback address, and the Host header must name
/// the loopback. This stops DNS rebinding, where a web page sends its own host name. A proxy on this machine passes
/// both tests for anybody, so a request with a sign of one is not local either. Stateless.
/// </summary>
public static class LocalCaller
{
    /// <summary>The beginnings of the names of headers that proxies, tunnels and CDNs add.</summary>
    private static readonly string[] ForwardingHeaders =
    [
        "Forwarded", "Via", "CDN-Loop", "X-Forwarded-", "X-Real-IP", "X-Client-IP", "X-Original-", "X-Envoy-",
        "X-Varnish", "CF-Connecting-IP", "True-Client-IP", "Tailscale-",
    ];

    /// <summary>
    /// Whether the Host header is localhost or a loopback address. Any port is accepted, to allow tunnels.
    /// </summary>
    public static bool IsNamed(HttpRequest request)
    {
        string host = request.Host.Host;
        return host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? address) && IsLoopback(address));
    }

    /// <summary>Returns the sign that a proxy sent the request; null if there is none.</summary>
    public static async ValueTask<string?> FindProxyAsync(HttpContext http) => FindForwarding(http.Request)
        ?? (http.Features.Get<ICallingSocket>() is { } socket ? await socket.FindProxyAsync() : null);

    /// <summary>Like <see cref="FindProxyAsync"/>, but looks only at the request.</summary>
    public static string? FindForwarding(HttpRequest request) =>
        HasForwardingHeader(request) ? "the request has a forwarding header"
        : HttpProtocol.IsHttp10(request.Protocol) ? "the request uses HTTP/1.0, as nginx does"
        : null;

    public static bool HasForwardingHeader(HttpRequest request) => request.Headers.Keys.Any(
        name => ForwardingHeaders.Any(known => name.StartsWith(known, StringComparison.OrdinalIgnoreCase)));

    private static bool IsLoopback(IPAddress address) =>
        IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
}
