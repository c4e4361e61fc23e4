using System.Text;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Admin.Metrics;
using Ambry.Configuration;
using Ambry.Host.Serving;
using Microsoft.AspNetCore.Http;

namespace Ambry.Host.Minio;

/// <summary>
/// MinIO's health and metrics paths on the S3 listener. Signed and virtual-host requests go on to the gateway, so a
/// bucket named "minio" keeps all its keys. Thread safe.
/// </summary>
internal sealed class MinioRoutes(ServerOptions options, ServerNode node, ReadinessState readiness, MetricsText metrics)
{
    private const string Bearer = "Bearer ";

    private const string NoAdminApi =
        """{"Code":"NotImplemented","Message":"Ambry.S3 does not have MinIO's admin API; use ambryctl"}""";

    private const string NoEvents =
        "<Error><Code>NotImplemented</Code><Message>Listening for events is not implemented</Message></Error>";

    public static bool Claims(HttpRequest request) =>
        AsksForEvents(request) || request.Path.StartsWithSegments("/minio", StringComparison.Ordinal);

    public Task InvokeAsync(HttpContext context, RequestDelegate gateway)
    {
        HttpRequest request = context.Request;

        // `mc watch` signs repeated parameters unsorted, so the gateway would blame the keys.
        if (AsksForEvents(request))
        {
            return AdminServer.WriteAsync(context, StatusCodes.Status501NotImplemented, NoEvents);
        }

        bool isOwn = request.Path.StartsWithSegments("/minio", StringComparison.Ordinal, out PathString rest)
            && !MinioOptions.NamesBucket(request.Host.Host, options.S3!.Gateway.Domains);
        return (isOwn ? TryAnswerAsync(context, rest.Value ?? "") : null) ?? gateway(context);
    }

    private static bool AsksForEvents(HttpRequest request) =>
        request.QueryString.Value?.StartsWith("?events=s3", StringComparison.Ordinal) == true;

    private static bool IsSigned(HttpRequest request) =>
        request.Headers.Authorization.ToString().StartsWith("AWS", StringComparison.Ordinal)
        || request.Query.ContainsKey("X-Amz-Signature")
        || request.Query.ContainsKey("Signature");

    private static bool IsMetrics(string path) =>
        path is "/v2/metrics/cluster" or "/v2/metrics/node" or "/v2/metrics/bucket" or "/v2/metrics/resource"
            or "/prometheus/metrics" or "/metrics/v3"
        || path.StartsWith("/metrics/v3/", StringComparison.Ordinal);

    /// <summary>The admin client signs like an S3 client, so only its name distinguishes its requests.</summary>
    private static bool IsAdminCall(HttpRequest request, string path) =>
        path.StartsWith("/admin/", StringComparison.Ordinal)
        && request.Headers.UserAgent.ToString().Contains("madmin-go/", StringComparison.Ordinal);

    /// <summary>The response has one word, because the reasons name disks and folders.</summary>
    private static Task AnswerHealthAsync(HttpContext context, string? fault) => fault is null
        ? AdminServer.WriteAsync(context, StatusCodes.Status200OK, "ready")
        : AdminServer.WriteAsync(context, StatusCodes.Status503ServiceUnavailable, "unready");

    /// <summary>Null when the request belongs to S3.</summary>
    private Task? TryAnswerAsync(HttpContext context, string path)
    {
        HttpRequest request = context.Request;
        if (IsAdminCall(request, path))
        {
            return AdminServer.WriteAsync(context, StatusCodes.Status501NotImplemented, NoAdminApi);
        }

        if (!(HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)) || IsSigned(request))
        {
            return null;
        }

        return path switch
        {
            "/health/live" => AdminServer.WriteAsync(context, StatusCodes.Status200OK, "live"),
            "/health/cluster" or "/health/cluster/read" when request.Query["maintenance"] == "true" =>
                AdminServer.WriteAsync(context, StatusCodes.Status412PreconditionFailed, "this is the only server"),

            // A full disk must not take the only server out of a load balancer: deletions make room.
            "/health/ready" or "/health/cluster/read" => AnswerHealthAsync(context, readiness.Reason ?? node.Fault),
            "/health/cluster" => AnswerHealthAsync(context, readiness.Reason ?? node.Fault ?? node.WriteFault),
            _ => IsMetrics(path) ? AnswerMetricsAsync(context) : null,
        };
    }

    private Task AnswerMetricsAsync(HttpContext context)
    {
        string shown = context.Request.Headers.Authorization.ToString();
        RootCredentials root = node.Secrets.Accounts!.RootKeys;
        bool isAllowed = options.Minio!.HasPublicMetrics
            || (shown.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
                && MetricsToken.IsValid(shown[Bearer.Length..], root, TimeProvider.System.GetUtcNow()));
        if (!isAllowed)
        {
            return AdminServer.WriteAsync(
                context, StatusCodes.Status403Forbidden, "send the token of 'mc admin prometheus generate'");
        }

        byte[] text = Encoding.UTF8.GetBytes(metrics.Render());
        return HttpExchange.SendAsync(
            context, HealthApi.Metrics.ContentType, Download.Of(text), context.RequestAborted);
    }
}
