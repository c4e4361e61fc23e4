using System.IO.Compression;
using System.Net;
using System.Reflection;
using System.Text;
using Ambry.Admin;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole;

/// <summary>Serves the pages and libraries that are embedded in this assembly. Thread safe.</summary>
internal static class StaticFiles
{
    private static readonly Assembly Source = typeof(StaticFiles).Assembly;

    /// <summary>A deterministic build derives the module's id from its content, resources included.</summary>
    public static readonly string Version = $"{Source.ManifestModule.ModuleVersionId:N}"[..16];

    /// <summary>A build on Windows names the resources with backslashes.</summary>
    private static readonly Dictionary<string, string> Resources =
        Source.GetManifestResourceNames().ToDictionary(name => "/" + name.Replace('\\', '/'));

    /// <summary>Each is made once, at its first request, and not on a socket's thread.</summary>
    private static readonly Dictionary<string, Lazy<Prepared>> Files =
        Resources.Keys.ToDictionary(path => path, path => new Lazy<Prepared>(() => Prepare(path)));

    private static readonly StartPage Start = new(ReadText("/index.html"), Resources.Keys, "./");
    private static readonly StartPage StartInApi = new(ReadText("/index.html"), Resources.Keys, "../");

    public static async Task SendAsync(HttpContext http, string path)
    {
        (HttpRequest request, HttpResponse response) = (http.Request, http.Response);
        if (path == "/")
        {
            path = "/index.html";
        }

        ResponsePolicy.Apply(response, ResponsePolicy.Page);
        if (request.Method is not ("GET" or "HEAD") || !Files.TryGetValue(path, out Lazy<Prepared>? file))
        {
            await AdminServer.WriteAsync(http, StatusCodes.Status404NotFound, "not found");
            return;
        }

        // During an upgrade, a balancer may bring a request for another build's file. No browser may keep that answer.
        if (path == "/index.html")
        {
            Start.AllowImportMap(response);
        }
        else if (request.Query["v"] == Version)
        {
            response.Headers.CacheControl = "max-age=31536000, immutable";
        }

        (response.Headers.ETag, response.Headers.Vary) = ($"W/\"{Version}\"", "Accept-Encoding");
        if (request.Headers.IfNoneMatch.ToString().Contains(Version, StringComparison.Ordinal))
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        (byte[] body, byte[]? gzip) = file.IsValueCreated ? file.Value : await Task.Run(() => file.Value);
        if (gzip is not null && request.GetTypedHeaders().AcceptEncoding.Any(
            one => one.Value.Equals("gzip", StringComparison.OrdinalIgnoreCase) && one.Quality is not 0))
        {
            (body, response.Headers.ContentEncoding) = (gzip, "gzip");
        }

        (response.ContentType, response.ContentLength) = (TypeOf(path), body.Length);
        await response.Body.WriteAsync(body, http.RequestAborted);
    }

    /// <summary>Sends the page from the folder of the API, where the session's cookie arrives.</summary>
    /// <param name="token">Null for a page that must sign in.</param>
    /// <param name="refusal">Why the sign-in has failed.</param>
    public static Task SendPageAsync(HttpContext http, string? token, string? refusal = null)
    {
        string reason = refusal is null ? "" : $" data-refusal=\"{WebUtility.HtmlEncode(refusal)}\"";
        string page = StartInApi.Text.Replace(
            "<body>", $"<body data-token=\"{token}\"{reason}>", StringComparison.Ordinal);
        ResponsePolicy.Apply(http.Response, ResponsePolicy.Page);
        StartInApi.AllowImportMap(http.Response);
        (http.Response.ContentType, http.Response.Headers.CacheControl) = (TypeOf("index.html"), "no-store");
        return http.Response.WriteAsync(page, http.RequestAborted);
    }

    private static Prepared Prepare(string path)
    {
        string? text = Path.GetExtension(path) switch
        {
            ".html" => Start.Text,
            ".md" => ManualPage.Render(path, Resources.Keys, ReadText(path)),
            ".css" => ReadText(path).Replace(".woff2", $".woff2?v={Version}", StringComparison.Ordinal),
            _ => null,
        };
        byte[] plain = text is null ? Read(path) : Encoding.UTF8.GetBytes(text);
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            gzip.Write(plain);
        }

        return new(plain, packed.Length < plain.Length * 0.9 ? packed.ToArray() : null);
    }

    private static byte[] Read(string path)
    {
        using Stream content = Source.GetManifestResourceStream(Resources[path])!;
        byte[] bytes = new byte[content.Length];
        content.ReadExactly(bytes);
        return bytes;
    }

    private static string ReadText(string path) => Encoding.UTF8.GetString(Read(path));

    private static string TypeOf(string name) => Path.GetExtension(name) switch
    {
        ".html" or ".md" => "text/html; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".svg" => "image/svg+xml",
        ".png" => "image/png",
        ".woff2" => "font/woff2",
        _ => "application/octet-stream",
    };

    /// <param name="Gzip">Null if it gains little.</param>
    private sealed record Prepared(byte[] Plain, byte[]? Gzip);
}
