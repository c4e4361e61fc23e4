using System.Net;
using Ambry.Gateway;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Handles;

/// <summary>
/// The original Ambry's REST API over blob ids, a terminal middleware. <see cref="RunAsync"/> lists the steps of a
/// request in order. A request ends early only through an exception, which only this class catches. Thread safe.
/// </summary>
internal sealed class HandleApi
{
    private readonly TimeProvider _time;
    private readonly IIdSource _ids;
    private readonly ILogger _logger;
    private readonly HandleMetrics _metrics;
    private readonly Func<string?> _fault;
    private readonly Action<IPAddress?, Refusal> _onRefused;
    private readonly Func<BlobChange, Task>? _onChanged;
    private readonly HandleKeys _keys;
    private readonly HandleCors _cors;
    private readonly HandleErrors _errors;
    private readonly HandleAuthorizer _authorizer;
    private readonly BlobUploads _uploads;
    private readonly BlobReads _reads;
    private readonly BlobChanges _changes;
    private readonly BlobStitches _stitches;
    private readonly SignedUrls _signedUrls;

    public HandleApi(
        HandleApiOptions options, HandleApiSetup setup, TimeProvider time, IIdSource ids, ILogger<HandleApi> logger)
    {
        _time = time;
        _ids = ids;
        _logger = logger;
        _metrics = setup.Metrics;
        _fault = setup.Fault;
        _onRefused = setup.OnRefused;
        _onChanged = setup.OnChanged;
        (IBlobRouter router, HandleKeys keys) = (setup.Router, setup.Keys);
        _keys = keys;
        _cors = new HandleCors(options.CorsOrigins);
        _errors = new HandleErrors(options);
        _authorizer = new HandleAuthorizer(keys, time);
        var accounts = new HandleAccounts(options.Accounts);
        var heads = new UploadHeads(options, accounts, time);
        var lookup = new BlobLookup(router, accounts, keys, time, logger);
        var checks = new BlobChecks(router, options.Scanners, options.Scan);
        _uploads = new BlobUploads(router, heads, keys, checks);
        _reads = new BlobReads(router, lookup, new BlobHeaders(options, time));
        _changes = new BlobChanges(router, lookup, time);
        _stitches = new BlobStitches(router, heads, keys, checks, options, time);
        _signedUrls = new SignedUrls(options, keys, heads, time);
    }

    public async Task InvokeAsync(HttpContext context)
    {
        long started = _time.GetTimestamp();
        var call = new HandleCall(context, _ids.NextId().ToString("n"));
        try
        {
            await _keys.RenewAsync(_logger, call.Aborted);
            await RunAsync(call);
            if (call.Changed is var (id, sizeBytes) && _onChanged is not null)
            {
                string address = context.Connection.RemoteIpAddress?.ToString() ?? "";
                await _onChanged(new BlobChange(call.Route.Operation, id, sizeBytes, address, call.RequestId));
            }
        }
        catch (Exception gone) when (HandleErrors.IsClientGone(gone, context))
        {
            Log.HandleClientGone(_logger, call.RequestId, call.Operation);
        }
        catch (Exception fault)
        {
            await FailAsync(call, fault);
        }

        var elapsed = _time.GetElapsedTime(started);
        _metrics.Finished(call.Operation, context.Response.StatusCode, elapsed);
        Log.HandleRequestFinished(
            _logger,
            call.RequestId,
            call.Operation,
            context.Response.StatusCode,
            call.BytesSent,
            elapsed.TotalMilliseconds);
    }

    private async Task RunAsync(HandleCall call)
    {
        call.Http.Response.Headers[HandleHeaders.RequestId] = call.RequestId;
        _cors.Apply(call.Http);
        call.Route = HandleRoute.Of(call.Http.Request.Method, call.Http.Request.Path.Value ?? "");
        call.Operation = call.Route.Operation.ToString();
        await _authorizer.CheckAsync(call);
        await AnswerAsync(call);
    }

    private Task AnswerAsync(HandleCall call)
    {
        switch (call.Route.Operation)
        {
            case HandleOperation.HealthCheck:
                return AnswerHealthAsync(call);
            case HandleOperation.Preflight:
                HandleCors.AnswerPreflight(call.Http);
                return Task.CompletedTask;
            case HandleOperation.PostBlob:
                return _uploads.HandleAsync(call);
            case HandleOperation.GetBlob:
                return _reads.GetAsync(call);
            case HandleOperation.GetBlobInfo:
                return _reads.GetInfoAsync(call);
            case HandleOperation.GetUserMetadata:
                return _reads.GetUserMetadataAsync(call);
            case HandleOperation.DeleteBlob:
                return _changes.DeleteAsync(call);
            case HandleOperation.UpdateTtl:
                return _changes.UpdateTtlAsync(call);
            case HandleOperation.Undelete:
                return _changes.UndeleteAsync(call);
            case HandleOperation.Stitch:
                return _stitches.HandleAsync(call);
            case HandleOperation.SignUrl:
                _signedUrls.Handle(call);
                return Task.CompletedTask;
            default:
                throw new System.Diagnostics.UnreachableException($"No handler for {call.Route.Operation}.");
        }
    }

    /// <summary>Returns the original Ambry's health strings, which load balancers check.</summary>
    private Task AnswerHealthAsync(HandleCall call)
    {
        bool isGood = _fault() is null;
        var response = call.Http.Response;
        response.StatusCode = isGood ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        response.ContentType = "text/plain; charset=utf-8";
        response.Headers.CacheControl = "no-store";
        string word = isGood ? "GOOD" : "BAD";
        response.ContentLength = word.Length;
        return call.IsHead ? Task.CompletedTask : response.WriteAsync(word, call.Aborted);
    }

    private async Task FailAsync(HandleCall call, Exception exception)
    {
        if (call.Http.Response.HasStarted)
        {
            // The response has started, so aborting the connection is the only way to signal the error.
            Log.HandleResponseAborted(_logger, exception, call.RequestId, call.Operation, call.BytesSent);
            _metrics.Aborted(call.Operation);
            call.Http.Abort();
            return;
        }

        var fault = HandleErrors.ToClientFault(exception);
        if (fault is null)
        {
            Log.HandleInternalError(_logger, exception, call.RequestId, call.Operation);
            fault = HandleErrorMap.ToException(RouterError.Internal);
        }

        if (fault.Refusal is { } reason)
        {
            _onRefused(call.Http.Connection.RemoteIpAddress, reason);
        }

        try
        {
            await _errors.WriteAsync(call, fault);
        }
        catch (Exception again) when (HandleErrors.IsClientGone(again, call.Http))
        {
            Log.HandleClientGone(_logger, call.RequestId, call.Operation);
        }
    }
}

/// <summary>The dependencies of the handle API. Immutable.</summary>
/// <param name="Fault">Returns why the process is not ready; null when it is.</param>
internal sealed record HandleApiSetup(
    IBlobRouter Router,
    HandleKeys Keys,
    HandleMetrics Metrics,
    Action<IPAddress?, Refusal> OnRefused,
    Func<string?> Fault)
{
    /// <summary>Runs before the response to a change starts. It must not fail.</summary>
    public Func<BlobChange, Task>? OnChanged { get; init; }
}
