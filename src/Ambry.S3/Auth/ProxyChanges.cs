using Ambry.S3.Errors;
using Ambry.S3.Requests;

namespace Ambry.S3.Auth;

/// <summary>
/// After a signature has failed, reverses the changes that proxies commonly make. The number of attempts is fixed.
/// Stateless.
/// </summary>
public static class ProxyChanges
{
    /// <summary>The element of the error that has the cause. It holds no text from the request.</summary>
    public const string CauseElement = "Cause";

    private const string AcceptEncoding = "Accept-Encoding";
    private const string Expect = "Expect";
    private const string LostPort = "A proxy has removed the port from the Host header. " + KeepHost;
    private const string OtherHost = "A proxy has replaced the Host header. " + KeepHost;
    private const string KeepHost = "Pass it on unchanged; in nginx, use proxy_set_header Host $http_host.";
    private const string LostPrefix = "A proxy has removed a prefix from the path. Serve S3 at the root of a host.";
    private const string HeadAsGet =
        "The request was signed as HEAD and arrived as GET. In a caching nginx, use proxy_cache_convert_head off.";

    private const string Unknown =
        "If the secret key is right, check that the proxy changes neither the path nor the Host header and its port.";

    private static readonly string[] ProxyHeaders = ["X-Forwarded-For", "X-Forwarded-Proto", "X-Real-IP", "Forwarded"];

    /// <summary>
    /// Tries the encodings that Go's clients sign, and the expectation that a proxy has answered itself. No operation
    /// or policy depends on these headers.
    /// </summary>
    internal static bool MatchesRestored(S3Request request, SignedRequest signed, Func<S3Request, bool> matches)
    {
        var hasLostExpect = signed.Covers(Expect) && request.Headers[Expect] is null;
        request = hasLostExpect ? request.WithHeader(Expect, "100-continue") : request;
        return (hasLostExpect && matches(request))
            || (signed.Covers(AcceptEncoding)
                && (matches(request.WithHeader(AcceptEncoding, "identity"))
                    || matches(request.WithHeader(AcceptEncoding, "gzip"))));
    }

    /// <summary>Adds the cause to the error. The request stays refused: it was signed for another target.</summary>
    internal static S3Exception Explain(S3Exception mismatch, S3Request request, Func<S3Request, bool> matches)
    {
        // Each attempt costs as much as the first, so a long request gets none.
        var isShort = request.Target.Length <= 4_096 && request.Headers.Fields.Count <= 64;
        var cause = ListOriginals(request).FirstOrDefault(original => isShort && matches(original.Request)).Cause
            ?? (Array.Exists(ProxyHeaders, name => request.Headers[name] is not null) ? Unknown : null);
        return cause is null ? mismatch : new(mismatch.Error, $"{mismatch.Message} {cause}")
        {
            Extras = [.. mismatch.Extras, new(CauseElement, cause)],
        };
    }

    private static IEnumerable<(S3Request Request, string Cause)> ListOriginals(S3Request request)
    {
        if (request.Method == "GET")
        {
            yield return (request with { Method = "HEAD" }, HeadAsGet);
        }

        var host = First("X-Forwarded-Host") ?? request.Host;
        if (host != request.Host)
        {
            yield return (request with { Host = host }, OtherHost);
        }

        var hasPort = host.LastIndexOf(':') > host.LastIndexOf(']');
        string?[] ports = hasPort ? [] : [First("X-Forwarded-Port"), "9000", "8080", "8443", "443", "80"];
        foreach (var port in ports.OfType<string>())
        {
            yield return (request with { Host = $"{host}:{port}" }, host == request.Host ? LostPort : OtherHost);
        }

        string?[] prefixes = [First("X-Forwarded-Prefix")?.TrimEnd('/'), "/s3", "/minio", "/storage"];
        foreach (var prefix in prefixes.Where(text => text is ['/', ..] && text.AsSpan().IndexOfAny('%', '?') < 0))
        {
            yield return (request with { Target = prefix + request.PathAndQuery }, LostPrefix);
        }

        string? First(string header) => request.Headers[header]?.Split(',', 2)[0].Trim();
    }
}
