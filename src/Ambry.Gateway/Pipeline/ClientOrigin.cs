using System.Net;
using Ambry.Access;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// The client's end of a request. X-Forwarded-For and X-Forwarded-Proto count only when the peer is a trusted proxy,
/// because any client can send them.
/// </summary>
/// <param name="Address">Null if a proxy reported something other than an address.</param>
/// <param name="IsForwarded">Whether the connection is a proxy's, so that its TLS version is not the client's.</param>
public readonly record struct ClientOrigin(IPAddress? Address, bool IsSecure, bool IsForwarded)
{
    /// <summary>The claims of a peer that is not believed. They can only take rights away.</summary>
    public ForwardingHeaders Claimed { get; init; }

    public static ClientOrigin Of(HttpContext http, IReadOnlyList<IPNetwork> trustedProxies)
    {
        var address = http.Connection.RemoteIpAddress is { } peer ? AddressRanges.Unmap(peer) : null;
        var headers = http.Request.Headers;
        if (!IsIn(address, trustedProxies)
            || !(headers.ContainsKey("X-Forwarded-For") || headers.ContainsKey("X-Forwarded-Proto")))
        {
            return new ClientOrigin(address, http.Features.Get<ITlsHandshakeFeature>() is not null, false)
            {
                Claimed = ForwardingHeaders.Of(http, trustedProxies),
            };
        }

        // Each proxy appends its peer, so the entries left of the first untrusted address are the client's own text.
        var hops = headers["X-Forwarded-For"].ToString().Split(',', StringSplitOptions.TrimEntries);
        for (var i = hops.Length - 1; i >= 0 && IsIn(address, trustedProxies); i--)
        {
            address = IPEndPoint.TryParse(hops[i], out var hop) ? AddressRanges.Unmap(hop.Address) : null;
        }

        var schemes = headers["X-Forwarded-Proto"].ToString().Split(',', StringSplitOptions.TrimEntries);
        var isSecure = schemes.All(scheme => scheme.Equals("https", StringComparison.OrdinalIgnoreCase));
        return new ClientOrigin(address, isSecure, IsForwarded: true)
        {
            Claimed = ForwardingHeaders.Of(http, trustedProxies),
        };
    }

    public static bool IsFromUnlistedProxy(HttpContext http, IReadOnlyList<IPNetwork> trustedProxies)
    {
        var headers = http.Request.Headers;
        return (headers.ContainsKey("X-Forwarded-For") || headers.ContainsKey("X-Real-IP")
                || headers.ContainsKey("Forwarded"))
            && http.Connection.RemoteIpAddress is { } peer && !IsIn(AddressRanges.Unmap(peer), trustedProxies);
    }

    internal static bool IsIn(IPAddress? address, IReadOnlyList<IPNetwork> networks)
    {
        for (var i = 0; address is not null && i < networks.Count; i++)
        {
            if (networks[i].Contains(address))
            {
                return true;
            }
        }

        return false;
    }
}
