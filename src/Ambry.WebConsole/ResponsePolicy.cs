using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole;

/// <summary>The headers that keep other sites out of the console, and stored content from running in it.</summary>
internal static class ResponsePolicy
{
    /// <summary>The chart library writes style elements. No inline script runs.</summary>
    public const string Page = "default-src 'self'; img-src 'self' data:; style-src 'self' 'unsafe-inline'; "
        + "object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>A document with this policy has an origin of its own, runs nothing and loads nothing.</summary>
    public const string Data = "sandbox allow-downloads; default-src 'none'; frame-ancestors 'none'";

    /// <summary>Browsers show no PDF in a sandbox. Their viewers have origins of their own.</summary>
    public const string Pdf = "script-src 'none'; frame-ancestors 'self'";

    public static void Apply(HttpResponse response, string policy)
    {
        IHeaderDictionary headers = response.Headers;
        headers.ContentSecurityPolicy = policy;
        headers.XFrameOptions = policy == Pdf ? "SAMEORIGIN" : "DENY";
        headers.XContentTypeOptions = "nosniff";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = policy == Page ? "no-cache" : "no-store";
        if (policy == Page && DestinationOf(response.HttpContext.Request) is not null)
        {
            headers["Cross-Origin-Opener-Policy"] = OpenerPolicyOf($"{response.HttpContext.Request.Headers.UserAgent}");
        }
    }

    /// <summary>The use of a response. Browsers state it only over TLS and on the loopback.</summary>
    public static string? DestinationOf(HttpRequest request) => request.Headers["Sec-Fetch-Dest"];

    /// <summary>
    /// Keeps a page that opens the console out of its window. A service worker can give that page "same-origin" too, so
    /// Chromium from 131 on gets the stricter value. A browser that does not know that value would apply none.
    /// </summary>
    private static string OpenerPolicyOf(string agent) =>
        agent.Split("Chrome/") is [_, var version] && int.TryParse(version.Split('.')[0], out int major) && major >= 131
            ? "noopener-allow-popups"
            : "same-origin";
}
