using Ambry.Gateway.Pipeline;
using Ambry.Metadata;
using Ambry.Objects;
using Ambry.S3.Names;

namespace Ambry.Gateway.Lifecycle;

/// <summary>Sets the headers that announce when a rule will remove an object or an upload.</summary>
internal static class LifecycleHeaders
{
    /// <summary>Sets nothing for a request with a version id, as the version may be noncurrent.</summary>
    public static void Apply(S3Call call, StoredObject found)
    {
        if (call is { Lifecycle: { } schedule, VersionId: null, IsKeptAlive: false }
            && schedule.ForCurrent(found.Path.Key.Span, found.Version) is var (rule, at))
        {
            call.Http.Response.Headers["x-amz-expiration"] =
                $"expiry-date=\"{S3Dates.FormatHttp(at)}\", rule-id=\"{Uri.EscapeDataString(rule.Id)}\"";
        }
    }

    public static void Apply(S3Call call, UploadRecord upload)
    {
        if (call.Lifecycle?.ForUpload(upload) is var (rule, at))
        {
            call.Http.Response.Headers["x-amz-abort-date"] = S3Dates.FormatHttp(at);
            call.Http.Response.Headers["x-amz-abort-rule-id"] = Uri.EscapeDataString(rule.Id);
        }
    }
}
