using System.Text;
using Ambry.Host.MetadataStore;
using Ambry.Host.Parts;
using Ambry.Metadata;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// The S3 gateway of a process whose mapping may answer later than the process starts: until then every request is
/// answered 503, and everything else of the process works. Dispose closes the gateway and what goes on behind it.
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
    private readonly ComponentLifetime _parts;
    private readonly Task _opening;
    private volatile OpenS3? _front;

    /// <param name="open">Opens the gateway on top of the mapping; owned parts go to the stack.</param>
    public LateGateway(
        ProcessMetadata metadataStore, Func<ComponentLifetime, ShardedMetadataStore, OpenS3> open, ILogger logger)
    {
        _parts = new ComponentLifetime(logger);
        _opening = OpenAsync(metadataStore, open, logger);
    }

    /// <summary>Whether requests are served.</summary>
    public bool IsOpen => _front is not null;

    /// <summary>Null until the mapping has answered.</summary>
    public OpenS3? Front => _front;

    public Task InvokeAsync(HttpContext context) =>
        _front is { } front ? front.Gateway.InvokeAsync(context) : RefuseAsync(context);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _opening;
        await _parts.DisposeAsync();
        _stop.Dispose();
    }

    private static Task RefuseAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        context.Response.ContentType = "application/xml";
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.RetryAfter = RetrySeconds.ToString(System.Globalization.CultureInfo.InvariantCulture);
        context.Response.ContentLength = NotYet.Length;
        if (HttpProtocol.IsHttp11(context.Request.Protocol) && context.Request.Headers.Expect.Count > 0)
        {
            // Nobody asked for the body, so nobody knows whether it still comes: botocore sends it in front of its next
            // request on the connection, which would be answered 400.
            context.Response.Headers.Connection = "close";
        }

        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : context.Response.Body.WriteAsync(NotYet, context.RequestAborted).AsTask();
    }

    private async Task OpenAsync(
        ProcessMetadata metadataStore, Func<ComponentLifetime, ShardedMetadataStore, OpenS3> open, ILogger logger)
    {
        try
        {
            _front = open(_parts, await metadataStore.StoreAsync(_stop.Token));
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // The process ends before the mapping has answered.
            return;
        }
        catch (Exception fault)
        {
            Log.WorkerFailed(logger, "S3 gateway", fault);
        }
    }
}
