using System.Text;
using Ambry.Admin;
using Ambry.Admin.Api;
using Ambry.Admin.Metrics;
using Ambry.Admin.Minio;
using Ambry.Admin.Status;
using Ambry.Configuration;
using Ambry.Host.Serving;
using Microsoft.AspNetCore.Http;

namespace Ambry.Host.Minio;

/// <summary>
/// MinIO's health, metrics and admin paths on the S3 listener. Other signed requests and those to a virtual host go on
/// to the gateway, so a bucket named "minio" keeps all its keys. Thread safe.
/// </summary>
internal sealed class MinioRoutes(ServerOptions options, ServerNode node, ProcessView process, MinioAdminEndpoint admin)
{
    private const string Bearer = "Bearer ";

    private readonly RolloutProbes _probes = new(process);
    private readonly ConsoleRedirect _console = new(options, process);
    private readonly MinioMetrics _metrics =
        new(process, options.Line?.Self.Name ?? options.S3!.Listen.ClientUrl.Split("//")[1]);

    private string? Reason => process.Readiness.Reason;

    public static bool Claims(HttpRequest request) =>
        request.Path.StartsWithSegments("/minio", StringComparison.Ordinal) || ConsoleRedirect.Claims(request)
        || MinioAdminEndpoint.FindSubResource(request) is not null;

    public Task InvokeAsync(HttpContext context, RequestDelegate gateway)
    {
        HttpRequest request = context.Request;
        if (ConsoleRedirect.Claims(request))
        {
            return _console.InvokeAsync(context, gateway);
        }

        bool isOwn = request.Path.StartsWithSegments("/minio", StringComparison.Ordinal, out PathString rest)
            && !MinioOptions.NamesBucket(request.Host.Host, options.S3!.Gateway.Domains);
        if ((isOwn && rest.Value?.StartsWith("/admin/v", StringComparison.Ordinal) == true)
            || MinioAdminEndpoint.FindSubResource(request) is not null)
        {
            return AnswerAdminAsync(context, gateway);
        }

        return (isOwn ? TryAnswerAsync(context, rest.Value ?? "") : null) ?? gateway(context);
    }

    private static bool IsSigned(HttpRequest request) =>
        request.Headers.Authorization.ToString().StartsWith("AWS", StringComparison.Ordinal)
        || request.Query.ContainsKey("X-Amz-Signature")
        || request.Query.ContainsKey("Signature");

    private static bool IsMetrics(string path) =>
        path is "/v2/metrics/cluster" or "/v2/metrics/node" or "/v2/metrics/bucket" or "/v2/metrics/resource"
            or "/prometheus/metrics" or "/metrics/v3"
        || path.StartsWith("/metrics/v3/", StringComparison.Ordinal);

    /// <summary>The response has one word, because the reasons name disks and folders.</summary>
    private static Task AnswerHealthAsync(HttpContext context, string? fault) => fault is null
        ? AdminServer.WriteAsync(context, StatusCodes.Status200OK, "ready")
        : AdminServer.WriteAsync(context, StatusCodes.Status503ServiceUnavailable, "unready");

    /// <summary>Admin clients sign like S3 clients. Beside a bucket named "minio", only their name counts.</summary>
    private async Task AnswerAdminAsync(HttpContext context, RequestDelegate gateway)
    {
        bool isAdmin = context.Request.Headers.UserAgent.ToString().Contains("madmin-go/", StringComparison.Ordinal)
            || MinioAdminEndpoint.FindSubResource(context.Request) is not null
            || await process.Store.FindBucketAsync("minio", context.RequestAborted) is null;
        if (isAdmin && node is { S3: { } s3, Iam: { } iam })
        {
            await admin.InvokeAsync(context, s3, iam, node.Secrets.Accounts!.RootKeys.AccessKey);
        }
        else
        {
            await gateway(context);
        }
    }

    /// <summary>Null when the request belongs to S3.</summary>
    private Task? TryAnswerAsync(HttpContext context, string path)
    {
        HttpRequest request = context.Request;
        if (!(HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method)) || IsSigned(request))
        {
            return null;
        }

        return path switch
        {
            "/health/live" => AdminServer.WriteAsync(context, StatusCodes.Status200OK, "live"),
            "/health/cluster" or "/health/cluster/read" when request.Query["maintenance"] == "true" =>
                AnswerMaintenanceAsync(context),
            "/health/ready" when request.Query["synced"] == "true" => AnswerSyncedAsync(context),

            // A full disk must not take the only server out of a load balancer: deletions make room.
            "/health/ready" or "/health/cluster/read" => AnswerHealthAsync(context, Reason ?? node.Fault),
            "/health/cluster" => AnswerHealthAsync(context, Reason ?? node.Fault ?? node.WriteFault),
            _ => IsMetrics(path) ? AnswerMetricsAsync(context, path) : null,
        };
    }

    private async Task AnswerMaintenanceAsync(HttpContext context)
    {
        string? refusal = options.Line is null ? "this is the only server"
            : await _probes.SurvivesMachineAsync() ? null
            : "the store would not survive the loss of a machine now";
        await AdminServer.WriteAsync(
            context,
            refusal is null ? StatusCodes.Status200OK : StatusCodes.Status412PreconditionFailed,
            refusal ?? "ready");
    }

    private async Task AnswerSyncedAsync(HttpContext context) => await AnswerHealthAsync(
        context, Reason ?? node.Fault ?? (await _probes.HasCaughtUpAsync() ? null : "catching up"));

    private async Task AnswerMetricsAsync(HttpContext context, string path)
    {
        string shown = context.Request.Headers.Authorization.ToString();
        RootCredentials root = node.Secrets.Accounts!.RootKeys;
        bool isAllowed = options.Minio!.HasPublicMetrics
            || (shown.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase)
                && MetricsToken.IsValid(shown[Bearer.Length..], root, TimeProvider.System.GetUtcNow()));
        if (!isAllowed)
        {
            await AdminServer.WriteAsync(
                context, StatusCodes.Status403Forbidden, "send the token of 'mc admin prometheus generate'");
            return;
        }

        byte[] text = Encoding.UTF8.GetBytes(await _metrics.RenderAsync(path, context.RequestAborted));
        await HttpExchange.SendAsync(
            context, HealthApi.Metrics.ContentType, Download.Of(text), context.RequestAborted);
    }
}
