using System.Net;
using System.Net.Sockets;
using Ambry.Access;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// The last line of each header in which a private or loopback peer names its client, unparsed. All three count,
/// because a proxy that writes one of them passes the client's own text on in the others.
/// </summary>
public readonly record struct ForwardingHeaders(string? ForwardedFor, string? RealIp, string? Forwarded)
{
    /// <summary>Room for two addresses and a host name.</summary>
    private const int EntryLengthMax = 512;

    /// <summary>Loopback, private, shared (RFC 6598, as in overlay networks) and link-local addresses.</summary>
    private static readonly IPNetwork[] InnerNetworks = Array.ConvertAll(
        [
            "127.0.0.0/8", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16",
            "::1/128", "fc00::/7", "fe80::/10",
        ],
        text => IPNetwork.Parse(text));

    public static IReadOnlyList<string> Names { get; } = ["X-Forwarded-For", "X-Real-IP", "Forwarded"];

    /// <summary>Empty if a listed proxy has named the client in X-Forwarded-For.</summary>
    public static ForwardingHeaders Of(HttpContext http, IReadOnlyList<IPNetwork> trustedProxies)
    {
        var headers = http.Request.Headers;
        var sent = new ForwardingHeaders(Last(headers[Names[0]]), Last(headers[Names[1]]), Last(headers[Names[2]]));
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

        string?[] clients = [LastEntry(ForwardedFor), LastEntry(RealIp), ClientOf(LastEntry(Forwarded))];
        return new([.. clients.OfType<string>().Select(AddressOf).Distinct()], options.AllPoliciesCheckForwarded);
    }

    private static string? Last(StringValues lines) => lines.Count == 0 ? null : lines[^1];

    private static string? LastEntry(string? line) => line is null ? null
        : line.AsSpan(line.LastIndexOf(',') + 1) is { Length: <= EntryLengthMax } entry ? entry.Trim().ToString()
        : "";

    /// <summary>RFC 7239. An odd quote or a second "for" may come from a Host that the client chose.</summary>
    private static string? ClientOf(string? element) => element is null ? null
        : element.AsSpan().Count('"') % 2 == 0 && Array.FindAll(
            element.Split(';', StringSplitOptions.TrimEntries),
            pair => pair.StartsWith("for=", StringComparison.OrdinalIgnoreCase)) is [var only]
            ? only["for=".Length..].Trim('"')
        : "";

    /// <summary>The parser also takes "10.1" and octal numbers, which no proxy writes.</summary>
    private static string AddressOf(string text) => IPEndPoint.TryParse(text, out var client)
        && (client.AddressFamily != AddressFamily.InterNetwork || text.Split(':')[0] == client.Address.ToString())
            ? AddressRanges.Unmap(client.Address).ToString()
            : Forwarding.Unreadable;
}
