using System.Net;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway;

/// <summary>
/// Restricts an unauthenticated listener to local callers: it binds a loopback address, and the Host header must name
/// the loopback. This stops DNS rebinding, where a web page sends its own host name. Stateless.
/// </summary>
public static class LocalCaller
{
    /// <summary>
    /// Whether the Host header is localhost or a loopback address. Any port is accepted, to allow tunnels.
    /// </summary>
    public static bool IsNamed(HttpRequest request)
    {
        string host = request.Host.Host;
        return host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host.Trim('[', ']'), out IPAddress? address) && IsLoopback(address));
    }

    private static bool IsLoopback(IPAddress address) =>
        IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);
}
