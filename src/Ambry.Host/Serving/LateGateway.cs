using System.Text;
using Ambry.Host.Components;
using Ambry.Metadata;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// An S3 gateway that opens once the metadata store is available. Until then every request gets 503, while the rest of
/// the process works. Dispose closes the gateway and its background work.
/// </summary>
internal sealed class LateGateway : IAsyncDisposable
{
    private const int RetrySeconds = 1;

    private static readonly byte[] NotYet = Encoding.UTF8.GetBytes(
        """
        <?xml version="1.0" encoding="UTF-8"?>
        <Error><Code>ServiceUnavailable</Code><Message>The metadata store is not ready. Try again.</Message></Error>
        """);

    private readonly CancellationTokenSource _stop = new();
    private readonly ComponentLifetime _lifetime;
    private readonly ProcessActivity _activity;
    private readonly Task _opening;
    private volatile OpenS3? _s3;

    /// <param name="metadataStore">Waits until the metadata store is available and its keys are cached.</param>
    /// <param name="open">Opens the gateway on the metadata store and registers its components for disposal.</param>
    /// <param name="prepare">Runs on the opened gateway before its first request; null for nothing.</param>
    public LateGateway(
        Func<CancellationToken, Task<ShardedMetadataStore>> metadataStore,
        Func<ComponentLifetime, ShardedMetadataStore, OpenS3> open,
        WorkerRegistry workers,
        ILogger logger,
        Func<ComponentLifetime, OpenS3, CancellationToken, Task>? prepare = null)
    {
        _lifetime = new ComponentLifetime(workers, logger);
        _activity = workers.Activity;
        _opening = OpenAsync(metadataStore, open, prepare, logger);
    }

    /// <summary>Whether requests are served.</summary>
    public bool IsOpen => _s3 is not null;

    /// <summary>Completes when the gateway has opened, has failed to open, or is disposed.</summary>
    public Task Opening => _opening;

    /// <summary>Null until the metadata store is available.</summary>
    public OpenS3? S3 => _s3;

    /// <summary>Serves S3, IAM and STS.</summary>
    public Task InvokeAsync(HttpContext context) =>
        Enter() is not { } s3 ? RefuseAsync(context)
        : s3.Gateway.IsServiceRequest(context) ? s3.Query.InvokeAsync(context)
        : s3.Gateway.InvokeAsync(context);

    /// <summary>Serves only IAM and STS.</summary>
    public Task InvokeQueryAsync(HttpContext context) =>
        Enter() is { } s3 ? s3.Query.InvokeAsync(context) : RefuseAsync(context);

    public Task InvokeWebsiteAsync(HttpContext context, IReadOnlyList<string> domains) =>
        Enter() is { } s3 ? s3.Gateway.InvokeWebsiteAsync(context, domains) : RefuseAsync(context);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _opening;
        await _lifetime.DisposeAsync();
        _stop.Dispose();
    }

    internal static Task RefuseAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "application/xml";
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.RetryAfter = RetrySeconds.ToString(System.Globalization.CultureInfo.InvariantCulture);
        context.Response.ContentLength = NotYet.Length;
        if (HttpProtocol.IsHttp11(context.Request.Protocol) && context.Request.Headers.Expect.Count > 0)
        {
            // The body was not requested but may still arrive: botocore sends it ahead of its next request on the
            // connection, which would then get 400.
            context.Response.Headers.Connection = "close";
        }

        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : context.Response.Body.WriteAsync(NotYet, context.RequestAborted).AsTask();
    }

    private OpenS3? Enter()
    {
        _activity.Note();
        return _s3;
    }

    private async Task OpenAsync(
        Func<CancellationToken, Task<ShardedMetadataStore>> metadataStore,
        Func<ComponentLifetime, ShardedMetadataStore, OpenS3> open,
        Func<ComponentLifetime, OpenS3, CancellationToken, Task>? prepare,
        ILogger logger)
    {
        try
        {
            OpenS3 s3 = open(_lifetime, await metadataStore(_stop.Token));
            await (prepare?.Invoke(_lifetime, s3, _stop.Token) ?? Task.CompletedTask);
            _s3 = s3;
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The process is stopping before the metadata store became available.
            return;
        }
        catch (Exception fault)
        {
            Node.Log.WorkerFailed(logger, "S3 gateway", fault);
        }
    }
}
