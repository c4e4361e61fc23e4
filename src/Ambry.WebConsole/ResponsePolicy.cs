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
    }
}
