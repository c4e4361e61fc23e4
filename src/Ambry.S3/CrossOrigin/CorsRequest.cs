namespace Ambry.S3.CrossOrigin;

/// <summary>The CORS fields of a cross-origin request. Immutable.</summary>
/// <param name="Origin">As the browser sent it.</param>
/// <param name="Method">Access-Control-Request-Method, else the request's own method. As at AWS, the header also wins
/// outside a preflight.</param>
/// <param name="Headers">The distinct lower-case headers that a preflight requests; empty for an actual
/// request.</param>
public sealed record CorsRequest(string Origin, string Method, IReadOnlyList<string> Headers)
{
    /// <summary>
    /// More than a page needs: 2 KB of metadata is about 100 headers. Preflights are unauthenticated, and each name is
    /// compared with a rule's patterns.
    /// </summary>
    public const int HeadersMax = 128;

    /// <summary>Whether the requested headers exceed the limit. No rule allows such a request.</summary>
    public bool AsksTooMuch { get; private init; }

    /// <summary>Null without an Origin, because CORS then does not apply.</summary>
    /// <param name="origin">The Origin header; null or empty when absent.</param>
    /// <param name="askedMethod">Access-Control-Request-Method, likewise.</param>
    /// <param name="askedHeaders">Access-Control-Request-Headers, likewise.</param>
    /// <param name="method">The request's own method.</param>
    public static CorsRequest? Read(string? origin, string? askedMethod, string? askedHeaders, string method) =>
        string.IsNullOrEmpty(origin)
            ? null
            : Read(origin, string.IsNullOrEmpty(askedMethod) ? method : askedMethod, askedHeaders ?? "");

    private static CorsRequest Read(string origin, string method, string askedHeaders)
    {
        var names = new List<string>();
        var known = new HashSet<string>(StringComparer.Ordinal);
        foreach (var range in askedHeaders.AsSpan().Split(','))
        {
            var name = askedHeaders.AsSpan()[range].Trim().ToString().ToLowerInvariant();
            if (name.Length == 0 || !known.Add(name))
            {
                continue;
            }

            if (names.Count == HeadersMax)
            {
                return new CorsRequest(origin, method, []) { AsksTooMuch = true };
            }

            names.Add(name);
        }

        return new CorsRequest(origin, method, names);
    }
}
