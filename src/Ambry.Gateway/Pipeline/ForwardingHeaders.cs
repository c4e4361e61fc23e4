using System.Net;
using System.Net.Sockets;
using Ambry.Access;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// The headers in which a private or loopback peer names its client, unparsed. All three count, because a proxy that
/// writes one of them passes the client's own text on in the others.
/// </summary>
public readonly record struct ForwardingHeaders(string? ForwardedFor, string? RealIp, string? Forwarded)
{
    /// <summary>Room for two addresses and a host name.</summary>
    private const int EntryLengthMax = 512;

    /// <summary>Each address costs a decision. A longer chain of inner addresses is unreadable.</summary>
    private const int HopsMax = 8;

    /// <summary>Loopback, private, shared (RFC 6598, as in overlay networks) and link-local addresses.</summary>
    private static readonly IPNetwork[] InnerNetworks = Array.ConvertAll(
        [
            "127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16",
            "::1/128", "fc00::/7", "fe80::/10",
        ],
        text => IPNetwork.Parse(text));

    public static IReadOnlyList<string> Names { get; } = ["X-Forwarded-For", "X-Real-IP", "Forwarded"];

    /// <summary>The address that the peer names as its own client; null if it names none.</summary>
    public IPAddress? Nearest =>
        (FromLast(ForwardedFor ?? RealIp).FirstOrDefault() ?? FromLast(Forwarded).Select(ClientOf).FirstOrDefault())
        is { } entry
            ? AddressOf(entry)
            : null;

    /// <summary>Empty if a listed proxy has named the client in X-Forwarded-For.</summary>
    public static ForwardingHeaders Of(HttpContext http, IReadOnlyList<IPNetwork> trustedProxies)
    {
        var headers = http.Request.Headers;
        var sent = new ForwardingHeaders(headers[Names[0]], headers[Names[1]], headers[Names[2]]);
        if (sent == default || http.Connection.RemoteIpAddress is not { } peer)
        {
            return sent;
        }

        var isListed = sent.ForwardedFor is not null && ClientOrigin.IsIn(peer, trustedProxies);
        return !isListed && ClientOrigin.IsIn(peer, InnerNetworks) ? sent : default;
    }

    /// <summary>Null if there is no such header.</summary>
    internal Forwarding? Parse(GatewayOptions options)
    {
        if (this == default)
        {
            return null;
        }

        IEnumerable<string>[] lists = [FromLast(ForwardedFor), FromLast(RealIp), FromLast(Forwarded).Select(ClientOf)];
        return new([.. lists.SelectMany(FollowHops).Distinct()], options.AllPoliciesCheckForwarded);
    }

    /// <summary>An inner address may be another proxy, so the entry before it counts too.</summary>
    private static IEnumerable<string> FollowHops(IEnumerable<string> entries)
    {
        foreach (var (hops, entry) in entries.Index())
        {
            var address = hops < HopsMax ? AddressOf(entry) : null;
            yield return address?.ToString() ?? Forwarding.Unreadable;
            if (!ClientOrigin.IsIn(address, InnerNetworks))
            {
                yield break;
            }
        }
    }

    private static IEnumerable<string> FromLast(string? list)
    {
        for (var end = list?.Length ?? -1; end >= 0;)
        {
            var start = list.AsSpan(0, end).LastIndexOf(',') + 1;
            yield return end - start <= EntryLengthMax ? list![start..end].Trim() : "";
            end = start - 1;
        }
    }

    /// <summary>RFC 7239. An odd quote or a second "for" may come from a Host that the client chose.</summary>
    private static string ClientOf(string element) =>
        element.AsSpan().Count('"') % 2 == 0 && Array.FindAll(
            element.Split(';', StringSplitOptions.TrimEntries),
            pair => pair.StartsWith("for=", StringComparison.OrdinalIgnoreCase)) is [var only]
            ? only["for=".Length..].Trim('"')
            : "";

    /// <summary>The parser also takes "10.1" and octal numbers, which no proxy writes.</summary>
    private static IPAddress? AddressOf(string text) => IPEndPoint.TryParse(text, out var client)
        && (client.AddressFamily != AddressFamily.InterNetwork || text.Split(':')[0] == client.Address.ToString())
            ? AddressRanges.Unmap(client.Address)
            : null;
}
