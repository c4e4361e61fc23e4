using System.Net;
using System.Text;
using Ambry.Gateway;
using Ambry.WebConsole.Endpoints;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole;

/// <summary>
/// Sandboxes stored content that a proxy serves in a console's origin. A proxy may hide that origin from the server, so
/// a sign-in leaves it in a cookie, which reaches every gateway and outlasts a restart. A forged cookie can only add
/// the sandbox. Where the configuration names a shared origin, every visitor of it gets the sandbox. Stateless.
/// </summary>
internal static class StoredPages
{
    /// <summary>The page's scripts run, but in an origin of their own.</summary>
    public const string Policy = "sandbox allow-scripts allow-forms allow-popups allow-modals allow-downloads";

    /// <summary>The cookie is ambry-console-PORT=HOST/KIND.</summary>
    private const string Mark = "ambry-console-";

    /// <summary>The kind of a proxy that does not pass the browser's host and port on.</summary>
    private const string Rewritten = "rewritten";

    private static readonly TimeSpan MarkLife = TimeSpan.FromDays(30);

    /// <summary>Wraps a listener that serves stored content.</summary>
    /// <param name="console">The console's address, if it is known to be in the origin of S3.</param>
    public static RequestDelegate Confine(RequestDelegate serve, Uri? console) => http =>
    {
        bool isForAll = console is not null && NamesHost(http.Request, console);
        if (!isForAll && (http.Request.Headers.Cookie.Count == 0 || !MayBeInConsoleOrigin(http)))
        {
            return serve(http);
        }

        // A service worker would answer later requests without the sandbox.
        if (http.Request.Headers.ContainsKey("Service-Worker"))
        {
            (http.Response.StatusCode, http.Response.Headers.CacheControl) = (403, "no-store");
            return Task.CompletedTask;
        }

        // A 304 has no type and so gets the sandbox, in which a browser would not show its cached PDF.
        IHeaderDictionary headers = http.Request.Headers;
        if (HttpMethods.IsGet(http.Request.Method) && headers.ContainsKey("Upgrade-Insecure-Requests"))
        {
            (headers.IfNoneMatch, headers.IfModifiedSince) = (default, default);
        }

        http.Response.OnStarting(isForAll ? SandboxAsync : SandboxOneAsync, http.Response);
        return serve(http);
    };

    /// <summary>Call it at a sign-in. Without a proxy, the origin serves nothing but the admin listener.</summary>
    public static void MarkBrowser(HttpContext http)
    {
        if (IsProxied(http.Request) && OriginOf(http.Request) is { } origin)
        {
            string kind = IsHost(origin, http.Request) ? "kept" : Rewritten;
            http.Response.Headers.Append(
                "Set-Cookie",
                $"{Mark}{origin.Port}={origin.Host}/{kind}; Max-Age={MarkLife.TotalSeconds}; Path=/; HttpOnly; "
                    + (origin.Scheme == Uri.UriSchemeHttps ? "Secure; SameSite=None" : "SameSite=Lax"));
        }
    }

    /// <summary>Whether a browser's request has passed a proxy.</summary>
    public static bool IsProxied(HttpRequest request) =>
        HasProxySigns(request) || (OriginOf(request) is { } origin && !IsHost(origin, request));

    /// <summary>
    /// Returns the rest of each cookie with this start. The framework keeps one for each name, and a page on another
    /// port could hide the real one behind its own.
    /// </summary>
    public static IEnumerable<string> ReadCookies(HttpRequest request, string start) => request.Headers.Cookie
        .SelectMany(line => line!.Split(';', StringSplitOptions.TrimEntries))
        .Where(cookie => cookie.StartsWith(start, StringComparison.Ordinal))
        .Select(cookie => cookie[start.Length..]);

    /// <summary>Browsers send "Connection: keep-alive" with HTTP/1.1, and proxies do not pass it on.</summary>
    private static bool HasProxySigns(HttpRequest request) => LocalCaller.HasForwardingHeader(request)
        || !(HttpProtocol.IsHttp2(request.Protocol) || request.Headers.Connection == "keep-alive");

    private static Uri? OriginOf(HttpRequest request) =>
        Uri.TryCreate(request.Headers.Origin, UriKind.Absolute, out Uri? origin) && Ascii.IsValid(origin.Host)
            ? origin
            : null;

    private static bool IsHost(Uri origin, HttpRequest request) =>
        origin.Authority.Equals(request.Headers.Host, StringComparison.OrdinalIgnoreCase);

    /// <summary>Cookies go to all ports of one name, so this is false only if Host proves another port.</summary>
    private static bool MayBeInConsoleOrigin(HttpContext http)
    {
        var host = new HostString($"{http.Request.Headers.Host}");
        bool mayNameListener = host.Port == http.Connection.LocalPort && HasProxySigns(http.Request)
            && (host.Host == "localhost" || IPAddress.TryParse(host.Host, out _));
        return ReadCookies(http.Request, Mark).Any(mark => mark.Split('=', '/') is [var port, var name, var kind]
            && (mayNameListener
                || !name.Equals(host.Host, StringComparison.OrdinalIgnoreCase)
                || (host.Port is null ? port is "80" or "443" || kind == Rewritten : port == $"{host.Port}")
                || (host.Port == http.Connection.LocalPort && kind == Rewritten && HasProxySigns(http.Request))));
    }

    private static bool NamesHost(HttpRequest request, Uri url) =>
        new HostString(request.Headers.Host.ToString()) is var host
        && (host.Port is { } port ? port == url.Port : url.IsDefaultPort)
        && host.Host.Trim('[', ']').Equals(url.IdnHost, StringComparison.OrdinalIgnoreCase);

    private static Task SandboxAsync(object state)
    {
        var response = (HttpResponse)state;
        if (GatewayRelay.IsPassive(response.ContentType))
        {
            response.Headers.XContentTypeOptions = "nosniff";
        }
        else
        {
            response.Headers.Append("Content-Security-Policy", Policy);
        }

        return Task.CompletedTask;
    }

    /// <summary>A shared cache would give one browser's sandbox to the visitors of other origins.</summary>
    private static Task SandboxOneAsync(object state)
    {
        if (state is HttpResponse response && !GatewayRelay.IsPassive(response.ContentType))
        {
            response.Headers.CacheControl = "no-store";
        }

        return SandboxAsync(state);
    }
}
