using System.Net;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway;

/// <summary>
/// Whom a listener without a proof may answer: it listens at a loopback address, and the request names the loopback as
/// its host. A web page that had its own name point to this machine names itself there. Stateless.
/// </summary>
public static class LocalCaller
{
    /// <summary>Whether the Host header is localhost or a loopback address, with any port: a tunnel has another.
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
