using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Decides whether to keep the connection after a failed request whose body may be unread. The server drains the rest
/// after the response. A long rest is not worth draining, and after an unanswered "Expect: 100-continue" the body may
/// never arrive.
/// </summary>
internal static class UnreadBody
{
    /// <summary>
    /// The server sends 100 Continue when the body is read, which never happens for an empty body. If botocore gets a
    /// final response instead, it misreads every later response on that connection and hangs.
    /// </summary>
    public static void CloseIfNeverContinued(HttpContext http)
    {
        if (http.Request.Headers.Expect.Count > 0 && !CanHaveBody(http)
            && http.Request.Protocol.StartsWith("HTTP/1", StringComparison.Ordinal))
        {
            http.Response.Headers.Connection = "close";
        }
    }

    public static void CloseIfLong(S3Call call, long drainBytesMax)
    {
        var http = call.Http;
        if (!CanHaveBody(http) || !http.Request.Protocol.StartsWith("HTTP/1", StringComparison.Ordinal))
        {
            return;
        }

        var isShort = http.Request.ContentLength <= drainBytesMax;
        var isExpecting = http.Request.Headers.Expect.Count > 0;
        if (!isShort || isExpecting)
        {
            http.Response.Headers.Connection = "close";
        }
    }

    public static bool CanHaveBody(HttpContext http) =>
        http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? false;
}
