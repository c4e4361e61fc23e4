using System.Net;
using System.Security.Cryptography;
using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Gateway.AccessLogs;
using Ambry.Gateway.Limits;
using Ambry.Gateway.Pipeline;
using Ambry.S3.Auth;
using Ambry.S3.Errors;
using Ambry.S3.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.Gateway;

/// <summary>
/// One request to IAM or STS, which share the gateway's credentials, CORS rules, log lines and metrics. Not thread
/// safe.
/// </summary>
public sealed class ServiceRequest : IDisposable
{
    private readonly S3Call _call;
    private readonly GatewayOptions _options;
    private readonly SignatureVerifier _verifier;
    private readonly RefusedProofs _refusals;
    private readonly GatewayMetrics _metrics;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly long _started;
    private S3Request? _head;
    private S3Credential? _credential;
    private Principal _caller = Principal.Anonymous;

    internal ServiceRequest(
        S3Call call,
        GatewayOptions options,
        SignatureVerifier verifier,
        RefusedProofs refusals,
        GatewayMetrics metrics,
        TimeProvider time,
        ILogger logger)
    {
        (_call, _options, _verifier, _refusals) = (call, options, verifier, refusals);
        (_metrics, _time, _logger) = (metrics, time, logger);
        _started = time.GetTimestamp();
        UnreadBody.CloseIfNeverContinued(call.Http);
        Cors.Apply(call);
    }

    public string Id => _call.Ids.RequestId;

    public IPAddress? Address => Origin.Address;

    /// <inheritdoc cref="ForwardingHeaders.Nearest"/>
    public IPAddress? ClaimedAddress => Origin.Claimed.Nearest;

    /// <summary>The name in logs and metrics, from a closed set.</summary>
    public string Operation { get; set; } = "UnknownAction";

    /// <summary>Whether the operation changes identities or permissions.</summary>
    public bool IsChange { get; set; }

    /// <summary>Whether the request has got as far as its permission check.</summary>
    public Func<bool> IsAuthorized { get; set; } = static () => false;

    /// <summary>The entities that the request names, for the access log; never a secret.</summary>
    public string? Detail { get; set; }

    /// <exception cref="S3Exception">The headers are too long.</exception>
    public S3Request Head => _head ??= RequestReader.Read(_call.Http, _options.HeaderBytesMax);

    private bool HasPlace => (_call.Place ?? _call.Http.Features.Get<FairShares.Share>()) is not null;

    private ClientOrigin Origin => ClientOrigin.Of(_call.Http, _options.TrustedProxies);

    /// <summary>The condition keys that every request has.</summary>
    public ConditionValues ReadKeys() => ConditionValues
        .OfConnection(_time.GetUtcNow(), Origin.Address, Origin.IsSecure)
        .With(Origin.Claimed.Parse(_options))
        .With("aws:RequestedRegion", _options.Region)
        .With("aws:UserAgent", Head.Headers["User-Agent"] is { } agent ? [agent] : []);

    /// <returns>Null when the request carries no signature.</returns>
    /// <exception cref="S3Exception">The signature is incomplete, malformed, stale or wrong.</exception>
    public async ValueTask<S3Credential?> AuthenticateAsync(string service, ReadOnlyMemory<byte> body)
    {
        var credential = await VerifyAsync(service, body);
        if (credential is not null && !HasPlace)
        {
            if (CallRates.Of(_options, _metrics, credential.Principal, credential.AccessKey)?.Admit() is { } refusal)
            {
                _call.Http.Response.Headers.RetryAfter = "1";
                throw refusal;
            }

            _call.Request = Head;
            await _call.Shares!.AdmitCallAsync(_call, credential.Principal);
        }

        return credential;
    }

    /// <summary>Waits until the client's share of the memory has room for the body.</summary>
    /// <exception cref="S3Exception">SlowDown, or the headers are too long.</exception>
    public ValueTask AdmitBodyAsync(int lengthMax)
    {
        _call.Request = Head;
        _call.Shares!.CloseIfLong(_call.Http, Head);
        return HasPlace ? default : _call.Shares.AdmitBodyAsync(_call, lengthMax);
    }

    /// <summary>Returns the request's memory and its place. A stream does that before it ends.</summary>
    public void Dispose() => _call.ReturnShares();

    private async ValueTask<S3Credential?> VerifyAsync(string service, ReadOnlyMemory<byte> body)
    {
        try
        {
            // minio-go does not sign the absent body of MinIO's own sub-resources.
            const string Unsigned = "UNSIGNED-PAYLOAD";
            var hash = service == "s3" && body.IsEmpty && Head.Headers["x-amz-content-sha256"] == Unsigned
                ? Unsigned
                : Convert.ToHexStringLower(SHA256.HashData(body.Span));
            var credential = await _verifier.AuthenticateServiceAsync(Head, service, hash, _call.Aborted);
            if (credential is not null)
            {
                _credential = credential;
                _caller = credential.Principal;
                _call.Http.Features.Get<IClientConnection>()?.Trust(_caller);
            }

            return credential;
        }
        catch (S3Exception refusal)
        {
            _refusals.Add(ClaimedKey.Of(Head), _call.Http.Connection.RemoteIpAddress, refusal);
            throw;
        }
    }

    /// <summary>Each value is cut by itself, so that a long one cannot hide the others.</summary>
    public void Describe(IEnumerable<string> names, Func<string, string?> find) => Detail = string.Join(
        ' ', names.Where(name => find(name) is not null).Select(name => $"{name}={AccessRecord.Cut(find(name))}"));

    public void LogAccessChange() =>
        Log.AccessChanged(_logger, Id, _credential?.LogName ?? "-", $"{Origin.Address}", Operation, "its account");

    /// <summary>Logs an exception that the service did not expect.</summary>
    /// <returns>The error for the client; null if the client has disconnected.</returns>
    public S3Exception? Translate(Exception exception)
    {
        if (RequestFaults.IsClientGone(exception, _call.Http))
        {
            Log.ClientGone(_logger, Id, Operation);
            Record(AccessRecord.ClientGoneStatus, errorCode: null, bytesIn: 0);
            return null;
        }

        return RequestFaults.ToS3Exception(exception)
            ?? RequestFaults.LogServerError(exception, _logger, Id, Operation);
    }

    /// <summary>Keeps the connection only if the unread part of the body is short.</summary>
    public void AbandonBody() => UnreadBody.CloseIfLong(_call, _options.DrainBytesMax);

    /// <summary>Counts and logs the request after its response was sent.</summary>
    public void Finish(string? errorCode, long bytesIn)
    {
        var (response, elapsed) = (_call.Http.Response, _time.GetElapsedTime(_started));
        _metrics.Finished(Operation, response.StatusCode, elapsed);
        Record(response.StatusCode, errorCode, bytesIn);
        var level = _options.LogsRequests ? LogLevel.Information : LogLevel.Debug;
        Log.RequestFinished(
            _logger,
            level,
            Id,
            _credential?.LogName ?? "-",
            Operation,
            response.StatusCode,
            errorCode ?? "-",
            elapsed.TotalMilliseconds,
            bytesIn,
            response.ContentLength ?? 0,
            target: "");
    }

    /// <summary>
    /// Such a request goes to the path "/" with a form or an Action parameter. On a bucket's virtual host it must also
    /// be signed for IAM or STS, because S3 has operations there.
    /// </summary>
    internal static bool IsOne(HttpContext http, GatewayOptions options)
    {
        var request = http.Request;
        if (request.Path.Value != "/" || !(IsFormPost(request) || HasAction(request)))
        {
            return false;
        }

        try
        {
            var head = RequestReader.Read(http, options.HeaderBytesMax);
            return SignatureVerifier.ClaimedService(head) switch
            {
                "iam" or "sts" => true,
                _ => S3Target.Parse(head, options.Domains).Bucket is null,
            };
        }
        catch (S3Exception)
        {
            // The S3 pipeline reports the malformed request.
            return false;
        }
    }

    private void Record(int status, string? errorCode, long bytesIn)
    {
        var category = AccessRecorder.Classify(
            IsChange ? AccessCategory.Changes : AccessCategory.Requests, IsAuthorized(), status);
        if (_options.AccessLog is { } log && log.Wants(category))
        {
            log.Add(category, new AccessRecord(_time.GetUtcNow(), "iam", Operation, _caller.LogName, status)
            {
                Error = errorCode,
                Arn = _caller.Kind == PrincipalKind.Account ? null : _caller.Arn,
                Account = _caller.AccountNumber,
                AccessKey = _credential?.AccessKey,
                Address = Origin.Address?.ToString(),
                Method = AccessRecord.Cut(_call.Http.Request.Method),
                Detail = AccessRecord.Cut(Detail, 4096),
                BytesIn = bytesIn,
                BytesOut = _call.Http.Response.ContentLength ?? 0,
                Microseconds = (long)_time.GetElapsedTime(_started).TotalMicroseconds,
                RequestId = Id,
                UserAgent = AccessRecord.Cut(_call.Http.Request.Headers.UserAgent),
            });
        }
    }

    private static bool IsFormPost(HttpRequest request) =>
        HttpMethods.IsPost(request.Method)
        && request.ContentType?.StartsWith("application/x-www-form-urlencoded", StringComparison.OrdinalIgnoreCase)
            == true;

    private static bool HasAction(HttpRequest request) =>
        (HttpMethods.IsGet(request.Method) || HttpMethods.IsPost(request.Method))
        && request.QueryString.Value is { } query
        && (query.StartsWith("?Action=", StringComparison.Ordinal)
            || query.Contains("&Action=", StringComparison.Ordinal));
}
