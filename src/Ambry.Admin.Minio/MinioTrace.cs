using System.Buffers;
using System.Text.Json;
using Ambry.Access;
using Ambry.Access.Records;
using Ambry.Node.AccessLogs;
using Ambry.Protocol;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin.Minio;

/// <summary>The response to `mc admin trace`: a stream with one JSON object per request. Not thread safe.</summary>
internal sealed class MinioTrace(MinioCall call, AccessFilter filter)
{
    public static readonly MinioOperation Operation = new("GET trace", "ServerTrace", call =>
    {
        call.Authorize();
        if (call["s3"] != "true" && call["all"] != "true")
        {
            throw MinioErrors.NotImplemented("Ambry.S3 traces only calls of the type s3.");
        }

        int threshold = (int)GoDuration.Parse(call["threshold"]).TotalMilliseconds;
        var filter = new AccessFilter { Errors = call["err"] == "true", MillisecondsMin = threshold };
        return Task.FromResult<object?>(new MinioTrace(call, filter));
    });

    /// <summary>The bit of S3 calls in MinIO's mask of trace types.</summary>
    private const int S3Type = 4;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Streams until the client leaves or loses its permission, or the server drains.</summary>
    public async Task WriteAsync(HttpResponse response, Func<Task<bool>> isStillAllowed)
    {
        (LiveTraces traces, TimeProvider time) = (call.Process.Node.AccessLog!.Traces, call.Process.Time);
        TraceBatch batch = Poll(traces, cursor: null);
        response.ContentType = "text/event-stream";
        response.Headers.CacheControl = "no-store";
        response.Headers["X-Accel-Buffering"] = "no";
        try
        {
            do
            {
                foreach (AccessRecord record in batch.Records.Where(r => r is { Api: "s3", IsItem: false }))
                {
                    response.BodyWriter.Write(JsonSerializer.SerializeToUtf8Bytes(Describe(record)));
                    response.BodyWriter.Write("\n"u8);
                }

                // The blank keeps proxies from closing an idle stream.
                await response.BodyWriter.WriteAsync(" "u8.ToArray(), call.Token);
                await Task.Delay(PollInterval, time, call.Token);
                batch = Poll(traces, batch.Cursor);
            }
            while (call.Process.Readiness.Reason is null && await isStillAllowed());
        }
        finally
        {
            traces.End(batch.Cursor);
        }
    }

    /// <summary>mc prints these texts as they are.</summary>
    private static string Escape(PlainText text) => text.ToString();

    private TraceBatch Poll(LiveTraces traces, string? cursor) =>
        traces.Poll(CallerId.Of(call.Caller), cursor, filter, grouping: null)
        ?? throw MinioErrors.Of("SlowDown", 503, "Too many traces are running.");

    private object Describe(AccessRecord record)
    {
        string path = Escape($"/{record.Bucket}{(record.Key is null ? "" : "/")}{record.Key}");
        DateTimeOffset time = record.Time.AddMicroseconds(-record.Microseconds);
        long dur = record.Microseconds * 1000;
        Dictionary<string, string[]> headers = new()
        {
            ["Host"] = [call.Host],
            ["User-Agent"] = [Escape(record.UserAgent)],
            ["X-Ambry-Principal"] = [Escape(record.DescribeCaller())],
        };
        Dictionary<string, string?[]> answered = new() { ["X-Amz-Request-Id"] = [record.RequestId] };
        return new
        {
            type = S3Type,
            nodename = call.Host,
            funcname = $"s3.{(record.Operation == "DeleteObjects" ? "DeleteMultipleObjects" : record.Operation)}",
            time,
            path,
            dur,
            bytes = record.BytesIn + record.BytesOut,
            http = new
            {
                request = new { time, method = record.Method, path, headers, client = record.Address },
                response = new { time = record.Time, headers = answered, statuscode = record.Status },
                stats = new { inputbytes = record.BytesIn, outputbytes = record.BytesOut, latency = dur },
            },
        };
    }
}
