using System.Globalization;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Reports the time spent before the response started: "auth" covers the head, signature and authorization; "op" covers
/// the operation, including reading the body. Sent only to clients that request it: the timing of a rejection must not
/// leak to unauthenticated callers, and caches would store the header.
/// </summary>
internal static class ServerTiming
{
    /// <summary>Not x-amz-*: those would have to be signed.</summary>
    public const string AskHeader = "x-ambry-timing";

    /// <param name="started">The timestamp at which the request arrived.</param>
    public static void Promise(S3Call call, TimeProvider time, long started)
    {
        if (call.Http.Request.Headers.ContainsKey(AskHeader))
        {
            WriteAtStart(call, time, started);
        }
    }

    // A separate method, so that other requests allocate no closure.
    private static void WriteAtStart(S3Call call, TimeProvider time, long started) =>
        call.Http.Response.OnStarting(() =>
        {
            Write(call, time, started);
            return Task.CompletedTask;
        });

    private static void Write(S3Call call, TimeProvider time, long started)
    {
        if (call.AuthorizedAt is { } authorized)
        {
            var now = time.GetTimestamp();
            call.Http.Response.Headers["Server-Timing"] =
                $"auth;dur={Show(time.GetElapsedTime(started, authorized))}, "
                + $"op;dur={Show(time.GetElapsedTime(authorized, now))};desc=\"{call.OperationName}\"";
        }
    }

    private static string Show(TimeSpan time) => time.TotalMilliseconds.ToString("0.0##", CultureInfo.InvariantCulture);
}
