using System.Net;
using Ambry.Admin;
using Ambry.Configuration;
using Microsoft.AspNetCore.Http;

namespace Ambry.Host.Minio;

/// <summary>Leads a person who opens the S3 address in a browser to the console, as MinIO does. Thread safe.</summary>
internal sealed class ConsoleRedirect(ServerOptions options, ProcessView process)
{
    /// <summary>A query, a signature or an origin shows that a program has sent the request.</summary>
    public static bool Claims(HttpRequest request) =>
        request.Path.Value is "/" or "/index.html" or "/minio" or "/minio/" or "/minio/login"
        && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
        && request is { QueryString.HasValue: false, Headers: { Authorization.Count: 0, Origin.Count: 0 } }
        && request.Headers.UserAgent.ToString().Contains("Mozilla", StringComparison.Ordinal);

    public async Task InvokeAsync(HttpContext context, RequestDelegate gateway)
    {
        string bucket = context.Request.Path.Value!.Split('/')[1];
        if (!options.Console.IsEnabled
            || MinioOptions.NamesBucket(context.Request.Host.Host, options.S3!.Gateway.Domains)
            || (bucket != "" && await MayExistAsync(bucket, context.RequestAborted)))
        {
            await gateway(context);
        }
        else if (FindLink(context) is { } link)
        {
            context.Response.Headers.CacheControl = "no-store";
            context.Response.Redirect(link, permanent: false, preserveMethod: true);
        }
        else
        {
            await AdminServer.WriteAsync(
                context,
                StatusCodes.Status403Forbidden,
                "This is the S3 address. The console answers only on the server itself: start the server with "
                + "--console-address :9001, or set MINIO_BROWSER_REDIRECT_URL behind a proxy.");
        }
    }

    private async Task<bool> MayExistAsync(string bucket, CancellationToken token)
    {
        try
        {
            return await process.Store.FindBucketAsync(bucket, token) is not null;
        }
        catch (Exception fault) when (fault is IOException or AdminException)
        {
            return true;
        }
    }

    /// <summary>Null if the visitor cannot reach the console.</summary>
    private string? FindLink(HttpContext context)
    {
        ListenAddress admin = options.Admin;
        ListenAddress visited = admin with { Host = new HostString(context.Request.Host.Host).ToUriComponent() };
        if (options.Console.Url is null && admin.IsLoopback)
        {
            bool isHere = visited.IsLoopback && context.Connection.RemoteIpAddress is { } peer
                && IPAddress.IsLoopback(peer);
            return isHere ? options.Console.LinkAt(admin) : null;
        }

        bool hasSameHost = admin.ClientUrl != admin.Url || admin.Host == options.S3!.Listen.Host;
        return options.Console.LinkAt(hasSameHost && visited.Host != "" ? visited : admin);
    }
}
