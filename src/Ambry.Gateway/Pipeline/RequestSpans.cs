using System.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Records one span for each S3 request while something listens. A span never has the path, the query or a header,
/// which can hold keys, signatures and session tokens. Thread safe.
/// </summary>
internal static class RequestSpans
{
    /// <summary>The length that W3C Trace Context asks a server to pass on.</summary>
    private const int TraceStateLengthMax = 512;

    private static readonly ActivitySource Source = new("Ambry.Gateway");

    /// <summary>Continues the client's trace, if it names one. Null when the request is not traced.</summary>
    public static Activity? TryStart(HttpRequest request)
    {
        if (!Source.HasListeners())
        {
            return null;
        }

        string? state = request.Headers.TraceState;
        ActivityContext.TryParse(
            request.Headers.TraceParent, state?.Length <= TraceStateLengthMax ? state : null, true, out var parent);
        return Source.StartActivity("S3", ActivityKind.Server, parent);
    }

    /// <summary>Uses the names of OpenTelemetry's conventions for HTTP and for AWS.</summary>
    public static void Describe(Activity? span, S3Call call)
    {
        if (span is not { IsAllDataRequested: true })
        {
            return;
        }

        var (method, status) = (call.Http.Request.Method, call.Http.Response.StatusCode);
        var isKnown = method is "GET" or "HEAD" or "PUT" or "POST" or "DELETE" or "OPTIONS";
        if (call.OperationName is not "-" and var operation)
        {
            span.DisplayName = $"S3.{operation}";
            span.SetTag("rpc.method", operation);
        }

        span.SetTag("http.request.method", isKnown ? method : "_OTHER");
        span.SetTag("http.request.body.size", call.Body?.Position ?? 0);
        span.SetTag("http.response.status_code", status);
        span.SetTag("http.response.body.size", call.BytesSent);
        span.SetTag("aws.request_id", call.Ids.RequestId);
        span.SetTag("aws.s3.bucket", call.ApprovedName);
        span.SetTag("error.type", call.ErrorCode);
        if (status >= StatusCodes.Status500InternalServerError)
        {
            span.SetStatus(ActivityStatusCode.Error);
        }
    }

    /// <summary>Marks a request that failed after its status was sent.</summary>
    public static void MarkAborted(Activity? span) => span?.SetStatus(ActivityStatusCode.Error, "response aborted");
}
