using System.Diagnostics;
using System.Diagnostics.Metrics;
using Ambry.Gateway.AccessLogs;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Documents;
using Ambry.Gateway.InProcess;
using Ambry.Gateway.Inventory;
using Ambry.Gateway.Limits;
using Ambry.Gateway.Minio;
using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Gateway.Replication;
using Ambry.Gateway.Search;
using Ambry.Gateway.Undo;
using Ambry.Gateway.Websites;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Objects;
using Ambry.Objects.Lifecycle;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Operations;
using Ambry.S3.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway;

/// <summary>
/// The S3 endpoint, a terminal middleware. <see cref="RunAsync"/> lists the steps of a request in order. A request ends
/// early only through an exception, which only this class catches. Thread safe.
/// </summary>
public sealed class S3Gateway : IDisposable
{
    private readonly ICredentialStore _credentials;
    private readonly TimeProvider _time;
    private readonly IIdSource _ids;
    private readonly GatewayOptions _options;
    private readonly ILogger _logger;
    private readonly Meter _meter = new("Ambry.Gateway");
    private readonly GatewayMetrics _metrics;
    private readonly Cors _cors;
    private readonly RequestShares _shares;
    private readonly LifecycleRulesDocument _lifecycle;
    private readonly ReplicationDocument _replication;
    private readonly SignatureVerifier _verifier;
    private readonly SignatureVerifier _discoveryVerifier;
    private readonly RefusedProofs _refusals;
    private readonly Owners _owners;
    private readonly Permissions _permissions;
    private readonly AccessAudit _audit;
    private readonly FormAuthentication _forms;
    private readonly Authorizer _authorizer;
    private readonly OperationHandlers _handlers;
    private readonly MinioExtensions _extensions;
    private readonly LeadingSlashes _slashes;
    private readonly ErrorResponses _errors;
    private readonly AccessRecorder _recorder;
    private readonly WebsiteEndpoint _website;
    private readonly CacheDefaults _cacheDefaults;

    public S3Gateway(
        IObjectStore store,
        ICredentialStore credentials,
        TimeProvider time,
        IIdSource ids,
        ILoggerFactory loggers,
        GatewayOptions options)
    {
        _credentials = credentials;
        _time = time;
        _ids = ids;
        _options = options;
        _logger = loggers.CreateLogger<S3Gateway>();
        _metrics = new GatewayMetrics(_meter);
        _shares = new RequestShares(options, _metrics, time);
        _verifier = new SignatureVerifier(credentials, time, options.Region, options.Signatures);
        _discoveryVerifier = options.AllowsRegionDiscovery
            ? new(credentials, time, options.Region, options.Signatures with { AcceptsAnyRegion = true })
            : _verifier;
        _refusals = new RefusedProofs(time, _metrics, _logger) { ExplainsDefaultKey = options.ExplainsDefaultKey };
        Proxies = new UnlistedProxies(options, time, _logger);
        _forms = new FormAuthentication(_verifier, _refusals, time);
        _owners = new Owners(options, credentials);
        _permissions = new Permissions(options, time, _metrics);
        _audit = new AccessAudit(loggers, options, time);
        var blocks = new AccountBlocks(store, time);
        var buckets = new BucketAccessCache(store, blocks, _owners.Acls, _logger, options.AccessCacheBytes);
        Explainer = new AccessExplainer(store, credentials, buckets, options, time);
        Overview = new BucketOverview(store, buckets, Explainer, _owners, options);
        var rules = new ObjectRules(store, blocks, buckets, options, time);
        _cors = new Cors(store, rules.Cors, options.Cors);
        (_lifecycle, _replication, _cacheDefaults) = (rules.Lifecycle, rules.Replication, rules.CacheDefaults);
        _authorizer = new Authorizer(store, buckets, rules.Encryption.Document, _refusals, options);
        var calls = new InProcessCalls(ids, _owners, _permissions, _authorizer, _audit, options, time);
        Func<S3Call, ItemCalls> itemsOf = call => new(call, calls, RefreshAsync, options);
        Restores = new RestoreRules(calls, rules, options);
        var undo = UndoHandler.Kinds.Select(kind => new UndoHandler(kind, options.Undo, Restores, itemsOf, time));
        _handlers = new(store, blocks, rules, new(IsStillAllowedAsync, buckets, time), options, time, undo);
        _website = new WebsiteEndpoint(store, rules, _authorizer, _handlers, _cors, options);
        _extensions = new(store, rules, itemsOf, options, time);
        _slashes = new LeadingSlashes(store, options);
        InProcess = new InProcessS3(store, calls, rules, options, time);
        Search = new ObjectSearch(store, calls, options, _metrics, time);
        RootBuckets = new RootBuckets(store, calls, rules.Policy, options);
        Inventories = new(store, rules, buckets, new(InProcess, _owners, ids, options), _metrics);
        var logWriter = new BucketLogWriter(InProcess, rules.Logging, _owners, ids, time);
        BucketLogs = new BucketLogs(logWriter, options, _metrics, time, loggers.CreateLogger(AccessAudit.Category));
        _recorder = new AccessRecorder(options, new(_meter, options.MetricNamesMax, time), BucketLogs, time);
        _errors = new ErrorResponses(options, call =>
        {
            ApplyStandardHeaders(call);
            Cors.Apply(call);
        });
    }

    public AccessExplainer Explainer { get; }

    public BucketOverview Overview { get; }

    public InProcessS3 InProcess { get; }

    public ObjectSearch Search { get; }

    public ClientLoad Load { get; } = new();

    public RootBuckets RootBuckets { get; }

    public UnlistedProxies Proxies { get; }

    public WithheldDetails Withheld => _permissions.Withheld;

    public BucketLogs BucketLogs { get; }

    public InventoryReports Inventories { get; }

    public RestoreRules Restores { get; }

    public ObjectUndo? Undo => _options.Undo;

    public RateLimits? RateLimits => _options.RateLimits;

    /// <summary>
    /// Returns a verified credential with its present policies, for a response that outlives its signature. Null once
    /// the key is revoked, has expired or has another secret.
    /// </summary>
    public async ValueTask<S3Credential?> RefreshAsync(S3Credential verified, CancellationToken token) =>
        await _credentials.FindAsync(verified.AccessKey, verified.SessionToken, token) is { } present
        && !(present.ExpiresAt <= _time.GetUtcNow()) && present.HashSecret([]).SequenceEqual(verified.HashSecret([]))
            ? present
            : null;

    /// <summary>Records a removal by a lifecycle rule in the access log and in the bucket's log.</summary>
    public void NoteExpired(BucketRecord bucket, DueItem item) => _recorder.NoteExpired(bucket, item);

    /// <summary>Lends the gateway's signature check, logs and metrics to one request of IAM or STS.</summary>
    public ServiceRequest BeginServiceRequest(HttpContext context)
    {
        var call = new S3Call(context, RequestIds.Next(_ids), _owners, _permissions)
        {
            CorsRules = _cors.Default,
            Shares = _shares,
        };
        return new ServiceRequest(call, _options, _verifier, _refusals, _metrics, _time, _logger);
    }

    /// <summary>Waits for one of a caller's places for calls other than S3's. Disposing returns it.</summary>
    /// <exception cref="S3Exception">SlowDown.</exception>
    public async ValueTask<IDisposable> AdmitCallAsync(Access.Principal who, HttpContext client)
    {
        var call = new S3Call(client, RequestIds.Next(_ids), _owners, _permissions)
        {
            Request = RequestReader.Read(client, int.MaxValue),
        };
        await _shares.AdmitCallAsync(call, who);

        // A call that is relayed to IAM keeps this place.
        client.Features.Set(call.Place);
        return call.Place!;
    }

    /// <summary>Returns the caller of in-process operations that act for a connected client.</summary>
    /// <param name="accessKey">The key that the client has signed in with, for its rate limits.</param>
    public Requester ActFor(Access.Principal who, HttpContext client, string? accessKey = null) =>
        new(who, ClientOrigin.Of(client, _options.TrustedProxies))
        {
            FindTransportKey = new S3Call(client, RequestIds.Next(_ids), _owners, _permissions).FindTransportKey,
            FindRates = () => CallRates.Of(_options, _metrics, who, accessKey),
        };

    /// <summary>Whether a request on the S3 listener is for IAM or STS.</summary>
    public bool IsServiceRequest(HttpContext context) => ServiceRequest.IsOne(context, _options);

    /// <summary>Applies the limits and encodings that the gateway relies on; every listener gets them.</summary>
    public static void ConfigureKestrel(KestrelServerOptions kestrel, GatewayOptions options) =>
        KestrelSettings.Apply(kestrel, options);

    public Task InvokeAsync(HttpContext context) => ServeAsync(context, visit: null);

    /// <summary>Serves a request of the website listener.</summary>
    /// <param name="domains">The names whose sub-domains are buckets.</param>
    public Task InvokeWebsiteAsync(HttpContext context, IReadOnlyList<string> domains) =>
        ServeAsync(context, new WebsiteVisit(domains));

    private async Task ServeAsync(HttpContext context, WebsiteVisit? visit)
    {
        var started = _time.GetTimestamp();
        using var span = RequestSpans.TryStart(context.Request);
        var call = new S3Call(context, RequestIds.Next(_ids), _owners, _permissions)
        {
            CorsRules = _cors.Default,
            Audit = _audit,
            Recorder = _recorder,
            Website = visit,
            Rates = visit is null ? null : CallRates.Of(_options, _metrics, Access.Principal.Anonymous, null),
            Shares = _shares,
        };
        ApplyStandardHeaders(call);
        ServerTiming.Promise(call, _time, started);
        Proxies.Note(context);
        Search.Pace.NoteRequest();
        Load.Begin();
        try
        {
            if (visit is null)
            {
                await RunAsync(call);
            }
            else
            {
                await _website.RunAsync(call, visit);
            }
        }
        catch (Exception gone) when (RequestFaults.IsClientGone(gone, context))
        {
            call.IsClientGone = true;
            Log.ClientGone(_logger, call.Ids.RequestId, call.OperationName);
        }
        catch (Exception exception)
        {
            await FailAsync(call, span, exception);
        }
        finally
        {
            Load.End();
            call.ReturnShares();
        }

        var elapsed = _time.GetElapsedTime(started);
        _metrics.Finished(call.OperationName, context.Response.StatusCode, elapsed);
        LogRequest(call, elapsed);
        _recorder.NoteFinished(call, elapsed);
        RequestSpans.Describe(span, call);
    }

    public void Dispose()
    {
        _refusals.Dispose();
        _meter.Dispose();
    }

    private void LogRequest(S3Call call, TimeSpan elapsed)
    {
        var isDebug = _logger.IsEnabled(LogLevel.Debug);
        if (isDebug || _options.LogsRequests)
        {
            Log.RequestFinished(
                _logger,
                isDebug ? LogLevel.Debug : LogLevel.Information,
                call.Ids.RequestId,
                call.AccessKey,
                call.OperationName,
                call.Http.Response.StatusCode,
                call.ErrorCode ?? "-",
                elapsed.TotalMilliseconds,
                call.Body?.Position ?? 0,
                call.BytesSent,
                isDebug ? call.Resource : "");
        }
    }

    private async Task RunAsync(S3Call call)
    {
        var received = RequestReader.Read(call.Http, _options.HeaderBytesMax);
        _shares.CloseIfLong(call.Http, received);
        call.Target = _options.IsLenient
            ? LooseSpellings.ParseTarget(received, _options.Domains)
            : S3Target.Parse(received, _options.Domains);
        received = _options.IsLenient ? LooseSpellings.DropForeignLogin(received, call.Target.Query) : received;
        call.CorsRules = await _cors.FindRulesAsync(call.Target.Bucket, call);
        Cors.Apply(call);
        call.Request = EffectiveHeaders.Apply(received, call.Target.Query);
        MinioRequests.CorrectSpellings(call);
        call.Operation = Resolve(call);
        if (MinioReplicas.IsProbe(call))
        {
            return;
        }

        if (call.Operation.ControlPath is not null)
        {
            call.Target = call.Target.ForControl(S3ControlRows.BucketOf(call.Target));
        }

        if (call.Operation.Kind != S3OperationKind.CorsPreflight)
        {
            await AuthenticateAsync(call, received);
            if (await AdmitAsync(call) is { } refusal)
            {
                await _errors.WriteAsync(call, refusal);
                return;
            }

            UnsupportedHeaders.Check(call.Operation, call.Request, call.Target, MinioReplicas.Claims(call));
            MinioRequests.Check(call);
            await ReplicationLoops.CheckAsync(call, _options.Targets, _replication);

            await PrepareHeadersAsync(call);
            if (call.Request.Method is not ("GET" or "HEAD"))
            {
                ChangeOrigin.Current = ChangeOrigins.Of(call, _options);
            }
        }

        call.AuthorizedAt = _time.GetTimestamp();
        try
        {
            await _extensions.HandleAsync(call, _handlers);
        }
        catch (S3Exception fault) when (Authorizer.MayReplace(fault))
        {
            await _authorizer.ReplaceFaultAsync(call, fault);
            throw;
        }

        _audit.NoteCompleted(call);
    }

    /// <summary>Runs before the handler, so that a completed write cannot fail for the sake of a header.</summary>
    private async ValueTask PrepareHeadersAsync(S3Call call)
    {
        call.Lifecycle = call.Target.IsObject ? await _lifecycle.FindAsync(call.Approved, call.Aborted) : null;
        if (call.Target.IsObject && call.Request.Method is "GET" or "HEAD")
        {
            call.Replication = await _replication.FindStatusAsync(call.Approved, call.Aborted);
            call.DefaultCacheControl = call.Caller.Kind == Access.PrincipalKind.Anonymous
                ? await _cacheDefaults.FindAsync(call.Approved, call.Target, call.Aborted)
                : null;
        }
    }

    /// <summary>Authorizes a request within its limits. A rate's refusal is not thrown: it must be cheap.</summary>
    private async ValueTask<S3Exception?> AdmitAsync(S3Call call)
    {
        var credential = call.Authentication.Credential;
        if (credential is not null)
        {
            _credentials.NoteUse(credential, "s3", _options.Region, _time.GetUtcNow());
            call.Http.Features.Get<IClientConnection>()?.Trust(credential.Principal);
        }

        call.Rates = CallRates.Of(_options, _metrics, call.Caller, credential?.AccessKey);
        if (call.Rates?.Admit(call) is { } refusal)
        {
            return refusal;
        }

        ZipHandler.Retarget(call);
        await _shares.AdmitAsync(call);
        await _slashes.RetargetAsync(call);
        await _authorizer.CheckAsync(call);
        return call.Rates?.WithBuckets(call).Admit(call);
    }

    /// <summary>Authorizes a request again while its response streams, and gives it the present policies.</summary>
    private async ValueTask<bool> IsStillAllowedAsync(S3Call call)
    {
        var principal = call.Authentication.Credential is { } verified
            ? (await RefreshAsync(verified, call.Aborted))?.Principal
            : call.Caller;
        if (principal is null)
        {
            return false;
        }

        var again = new S3Call(call.Http, call.Ids, _owners, _permissions)
        {
            Request = call.Request,
            Target = call.Target,
            Operation = call.Operation,
            Authentication = call.Authentication.For(principal),
        };
        try
        {
            await _authorizer.CheckAsync(again);
            call.Authentication = again.Authentication;
            return again.FoundBucket?.Id == call.FoundBucket?.Id;
        }
        catch (S3Exception)
        {
            return false;
        }
    }

    private static S3Operation Resolve(S3Call call)
    {
        try
        {
            return S3OperationTable.Resolve(call.Request, call.Target);
        }
        catch (S3Exception refusal) when (refusal.Error == S3Errors.MethodNotAllowed)
        {
            // AWS reports a malformed signature first.
            SignatureVerifier.CheckHeaderSyntax(call.Request);
            throw;
        }
    }

    private async ValueTask AuthenticateAsync(S3Call call, S3Request received)
    {
        if (call.Operation.Kind == S3OperationKind.PostObject)
        {
            await _forms.AuthenticateAsync(call);
            return;
        }

        var isDiscovery = call.Operation.Kind
            is S3OperationKind.ListBuckets or S3OperationKind.GetBucketLocation or S3OperationKind.CreateBucket;
        try
        {
            call.Authentication = await (isDiscovery ? _discoveryVerifier : _verifier).AuthenticateAsync(
                received, call.Target.Query, call.Target.IsVirtualHost ? call.Target.Bucket : null, call.Aborted);
        }
        catch (S3Exception refusal)
        {
            _refusals.Add(ClaimedKey.Of(received), call.Http.Connection.RemoteIpAddress, refusal);
            throw;
        }
    }

    private static void ApplyStandardHeaders(S3Call call)
    {
        var headers = call.Http.Response.Headers;
        headers["x-amz-request-id"] = call.Ids.RequestId;
        headers["x-amz-id-2"] = call.Ids.HostId;
        UnreadBody.CloseIfNeverContinued(call.Http);
    }

    private async Task FailAsync(S3Call call, Activity? span, Exception exception)
    {
        if (call.Http.Response.HasStarted && !call.IsKeptAlive)
        {
            // The response has started, so aborting the connection is the only way to signal the error.
            Log.ResponseAborted(_logger, exception, call.Ids.RequestId, call.OperationName, call.BytesSent);
            _metrics.Aborted(call.OperationName);
            RequestSpans.MarkAborted(span);
            call.ErrorCode = "ResponseAborted";
            call.Http.Abort();
            return;
        }

        var error = RequestFaults.ToS3Exception(exception)
            ?? RequestFaults.LogServerError(exception, _logger, call.Ids.RequestId, call.OperationName);
        try
        {
            await _errors.WriteAsync(call, error);
        }
        catch (Exception again) when (RequestFaults.IsClientGone(again, call.Http))
        {
            Log.ClientGone(_logger, call.Ids.RequestId, call.OperationName);
        }
    }
}
