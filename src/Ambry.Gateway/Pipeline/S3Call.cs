using System.Security.Authentication;
using Ambry.Access;
using Ambry.Gateway.AccessLogs;
using Ambry.Gateway.Authorization;
using Ambry.Gateway.Limits;
using Ambry.Gateway.Replication;
using Ambry.Gateway.Websites;
using Ambry.Objects.Lifecycle;
using Ambry.S3.CrossOrigin;
using Ambry.S3.Operations;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>The state of one request, filled in by each pipeline step. Not thread safe: one thread at a time.</summary>
internal sealed class S3Call(HttpContext http, RequestIds ids, Owners owners, Permissions permissions)
    : OperationCall(ids, owners, permissions, http.RequestAborted)
{
    public HttpContext Http { get; } = http;

    public override Stream Input => Http.Request.Body;

    /// <summary>Null unless the request came to the website listener.</summary>
    public WebsiteVisit? Website { get; init; }

    public override string OperationName => Website is null ? base.OperationName : "Website";

    /// <summary>
    /// The CORS rules for this request: the process's rules until the bucket is known. Null for none.
    /// </summary>
    public CorsConfiguration? CorsRules { get; set; }

    /// <summary>The result of the CORS rules, once evaluated.</summary>
    public CorsMatch? CorsMatch { get; set; }

    /// <summary>Null unless the request names an object in a bucket with lifecycle rules.</summary>
    public LifecycleSchedule? Lifecycle { get; set; }

    /// <summary>Null unless the request reads an object in a bucket with replication rules.</summary>
    public ReplicationStatus? Replication { get; set; }

    /// <summary>The timestamp at which the request was authorized; null until then.</summary>
    public long? AuthorizedAt { get; set; }

    /// <summary>
    /// Whether the response has started, so that only its document can report an error; see <see cref="KeepAlive"/>.
    /// </summary>
    public bool IsKeptAlive { get; set; }

    /// <summary>The response body bytes sent so far.</summary>
    public long BytesSent { get; set; }

    /// <summary>The returned error code; null on success.</summary>
    public string? ErrorCode { get; set; }

    public bool IsClientGone { get; set; }

    /// <summary>The file that a read asks for in the ZIP archive that is its target; null for the object.</summary>
    public byte[]? ArchivedName { get; set; }

    /// <summary>Null for a request of IAM or STS.</summary>
    public AccessRecorder? Recorder { get; init; }

    /// <summary>For the access log, because a kept-alive response has no such header.</summary>
    public string? AnsweredVersionId { get; set; }

    public string? AnsweredSourceVersionId { get; set; }

    public bool AnsweredDeleteMarker { get; set; }

    /// <summary>Whether the body is the content of an object.</summary>
    public bool IsUpload =>
        Operation.Kind is S3OperationKind.PutObject or S3OperationKind.UploadPart or S3OperationKind.PostObject;

    /// <summary>Null for a call that only repeats a decision.</summary>
    public RequestShares? Shares { get; init; }

    /// <summary>What <see cref="Shares"/> has reserved; null for nothing.</summary>
    public FairShares.Share? Memory { get; set; }

    /// <inheritdoc cref="Memory"/>
    public FairShares.Share? Place { get; set; }

    public void ReturnShares()
    {
        Memory?.Dispose();
        Place?.Dispose();
        (Memory, Place) = (null, null);
    }

    public override ClientOrigin FindOrigin(GatewayOptions options) => ClientOrigin.Of(Http, options.TrustedProxies);

    public override ForwardingHeaders FindClaims(GatewayOptions options) =>
        ForwardingHeaders.Of(Http, options.TrustedProxies);

    public override string? FindTransportKey(string name) => name switch
    {
        "aws:referer" => (string?)Http.Request.Headers.Referer,
        "aws:useragent" => (string?)Http.Request.Headers.UserAgent,
        _ => TlsVersion(),
    };

    public override void Answer(string name, string? value)
    {
        // A kept-alive response has already sent its headers.
        if (!IsKeptAlive)
        {
            Http.Response.Headers[name] = value;
        }
    }

    private string? TlsVersion() => Http.Features.Get<ITlsHandshakeFeature>()?.Protocol switch
    {
        null => null,
        SslProtocols.Tls13 => "1.3",
        SslProtocols.Tls12 => "1.2",
        _ => "1.0",
    };
}
