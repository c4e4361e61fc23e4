using Ambry.Gateway.Operations;
using Ambry.Gateway.Pipeline;
using Ambry.Objects;
using Ambry.S3.Errors;
using Ambry.S3.Websites;
using Microsoft.AspNetCore.Http;

namespace Ambry.Gateway.Websites;

/// <summary>What sets a request of the website listener apart in GET and HEAD. Not thread safe.</summary>
/// <param name="domains">The names whose sub-domains are buckets.</param>
internal sealed class WebsiteVisit(IReadOnlyList<string> domains)
{
    public IReadOnlyList<string> Domains => domains;

    /// <summary>Null unless the object that is read is the error document.</summary>
    public S3Error? Error { get; set; }

    /// <summary>Why the error document could not be read.</summary>
    public S3Exception? DocumentFault { get; set; }

    /// <summary>Whether the key is missing, and the S3 listener would hide that.</summary>
    public bool IsUnlisted { get; set; }

    public static KeyValuePair<string, string>[] HeadersOf(S3Error error) =>
        [new("x-amz-error-code", error.Code), new("x-amz-error-message", error.Message)];

    public static void NameCause(S3Call call, S3Error error)
    {
        foreach (var (name, value) in HeadersOf(error))
        {
            call.Http.Response.Headers[name] = value;
        }
    }

    public static void Redirect(S3Call call, int status, string location)
    {
        var response = call.Http.Response;
        (response.StatusCode, response.Headers.Location) = (status, location);
        response.ContentLength = status == StatusCodes.Status304NotModified ? null : 0;
    }

    /// <summary>Cloudflare reads them from a header of its own.</summary>
    public static void AddSurrogateKeys(S3Call call)
    {
        var key = WebsiteUrls.SurrogateKeyOf(call.BucketName, call.Target.KeyText);
        call.Http.Response.Headers[WebsiteUrls.SurrogateKeyHeader] = $"{key} bucket/{call.BucketName}";
        call.Http.Response.Headers["Cache-Tag"] = $"{key},bucket/{call.BucketName}";
    }

    /// <summary>Answers with the object's redirect, if it has one.</summary>
    public bool TryRedirect(S3Call call, StoredObject source)
    {
        if (ObjectHeaders.Find(call, source, WebsiteRedirect.HeaderName) is not { } location)
        {
            return false;
        }

        call.Http.Response.Headers.CacheControl = ObjectHeaders.Find(call, source, "Cache-Control");
        Complete(call);
        Redirect(call, StatusCodes.Status301MovedPermanently, WebsiteUrls.Escape(location));
        return true;
    }

    /// <summary>Runs after the object's own headers are set.</summary>
    public void Complete(S3Call call)
    {
        var response = call.Http.Response;
        if (Error is not { } error)
        {
            AddSurrogateKeys(call);
            return;
        }

        // The document's date and lifetime do not describe the URL, whose object may exist a moment later.
        (response.StatusCode, response.Headers.CacheControl) = (error.Status, "no-store");
        NameCause(call, error);
        foreach (var name in (ReadOnlySpan<string>)["Last-Modified", "Expires", "Accept-Ranges"])
        {
            response.Headers.Remove(name);
        }
    }
}
