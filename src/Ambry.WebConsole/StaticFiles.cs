using System.Reflection;
using Ambry.Admin;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole;

/// <summary>Serves the pages and libraries that are embedded in this assembly. Thread safe.</summary>
internal static class StaticFiles
{
    private static readonly Assembly Source = typeof(StaticFiles).Assembly;

    /// <summary>A deterministic build derives the module's id from its content, resources included.</summary>
    private static readonly string ETag = $"\"{Source.ManifestModule.ModuleVersionId:N}\"";

    /// <summary>A build on Windows names the resources with backslashes.</summary>
    private static readonly Dictionary<string, string> Resources =
        Source.GetManifestResourceNames().ToDictionary(name => "/" + name.Replace('\\', '/'));

    public static async Task SendAsync(HttpContext http, string path)
    {
        (HttpRequest request, HttpResponse response) = (http.Request, http.Response);
        ResponsePolicy.Apply(response, ResponsePolicy.Page);
        if (request.Method is not ("GET" or "HEAD")
            || !Resources.TryGetValue(path == "/" ? "/index.html" : path, out string? name))
        {
            await AdminServer.WriteAsync(http, StatusCodes.Status404NotFound, "not found");
            return;
        }

        response.Headers.ETag = ETag;
        if (request.Headers.IfNoneMatch.ToString().Contains(ETag, StringComparison.Ordinal))
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        await using Stream content = Source.GetManifestResourceStream(name)!;
        (response.ContentType, response.ContentLength) = (TypeOf(name), content.Length);
        await content.CopyToAsync(response.Body, http.RequestAborted);
    }

    /// <summary>Sends the page from the folder of the API, where the session's cookie arrives.</summary>
    /// <param name="token">Null for a page that must sign in.</param>
    public static async Task SendPageAsync(HttpContext http, string? token)
    {
        using var reader = new StreamReader(Source.GetManifestResourceStream(Resources["/index.html"])!);
        string page = (await reader.ReadToEndAsync(http.RequestAborted))
            .Replace(" href=\"", " href=\"../", StringComparison.Ordinal)
            .Replace(" src=\"", " src=\"../", StringComparison.Ordinal)
            .Replace("<body>", $"<body data-token=\"{token}\">", StringComparison.Ordinal);
        ResponsePolicy.Apply(http.Response, ResponsePolicy.Page);
        (http.Response.ContentType, http.Response.Headers.CacheControl) = (TypeOf("index.html"), "no-store");
        await http.Response.WriteAsync(page, http.RequestAborted);
    }

    private static string TypeOf(string name) => Path.GetExtension(name) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".svg" => "image/svg+xml",
        ".woff2" => "font/woff2",
        _ => "application/octet-stream",
    };
}
