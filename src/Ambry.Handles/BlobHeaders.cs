using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Ambry.Handles;

/// <summary>Sets the response headers that describe a blob. Thread safe.</summary>
internal sealed class BlobHeaders(HandleApiOptions options, TimeProvider time)
{
    /// <summary>Types that a browser would run as a page of this server's origin.</summary>
    private static readonly HashSet<string> ActiveTypes =
        new(["", "text/html", "application/xhtml+xml", "image/svg+xml", "text/xml", "application/xml"]);

    /// <summary>Sets all properties, from both the uploader and the store.</summary>
    public static void ApplyInfo(HandleCall call, FoundBlob blob)
    {
        var headers = call.Http.Response.Headers;
        var note = blob.BlobMetadata;
        headers[HandleHeaders.BlobSize] = Text(blob.Properties.SizeBytes);
        headers[HandleHeaders.ServiceId] = note.ServiceId;
        headers[HandleHeaders.CreationTime] = Time(note.CreatedAt);
        headers[HandleHeaders.Private] = note.IsPrivate ? "true" : "false";
        headers[HandleHeaders.Ttl] = Text(TtlSeconds(blob));
        headers[HandleHeaders.ContentType] = note.ContentType;
        headers[HandleHeaders.TargetAccount] = blob.Place.Account.Name;
        headers[HandleHeaders.TargetContainer] = blob.Place.Container.Name;
        SetUnlessEmpty(headers, HandleHeaders.OwnerId, note.OwnerId);
        SetUnlessEmpty(headers, HandleHeaders.ContentEncoding, note.ContentEncoding);
        SetUnlessEmpty(headers, HandleHeaders.Filename, note.Filename);
        ApplyUserMetadata(call, blob);
    }

    public static void ApplyUserMetadata(HandleCall call, FoundBlob blob)
    {
        foreach (var item in blob.BlobMetadata.UserMetadata)
        {
            call.Http.Response.Headers[HandleHeaders.UserMetadataPrefix + item.Key] = item.Value;
        }
    }

    /// <summary>Sets the content headers for browsers and caches.</summary>
    public void ApplyContent(HandleCall call, FoundBlob blob)
    {
        var headers = call.Http.Response.Headers;
        headers.ContentType = blob.BlobMetadata.ContentType;
        headers.AcceptRanges = "bytes";
        headers.XContentTypeOptions = "nosniff";
        SetUnlessEmpty(headers, HeaderNames.ContentEncoding, blob.BlobMetadata.ContentEncoding);
        ApplyDisposition(headers, blob.BlobMetadata);
        ApplyCaching(call, blob);
    }

    /// <summary>Sets the caching headers, also on 304.</summary>
    public void ApplyCaching(HandleCall call, FoundBlob blob)
    {
        var headers = call.Http.Response.Headers;
        headers.LastModified = Time(blob.BlobMetadata.CreatedAt);
        bool isCacheable = blob.Place.Container.Cacheable && !blob.BlobMetadata.IsPrivate
            && blob.Scope == Router.ReadScope.Live;
        if (!isCacheable)
        {
            headers.CacheControl = "private, no-cache, no-store, proxy-revalidate";
            headers.Pragma = "no-cache";
            return;
        }

        var now = time.GetUtcNow();
        long seconds = blob.Place.Container.CacheTtlSeconds ?? (long)options.CacheTtl.TotalSeconds;
        if (blob.Properties.ExpiresAt is { } expiresAt)
        {
            // A cached copy must not outlive the blob.
            seconds = Math.Clamp((long)(expiresAt - now).TotalSeconds, 0, seconds);
        }

        headers.CacheControl = "max-age=" + Text(seconds);
        headers.Expires = Time(now.AddSeconds(seconds));
    }

    private static void ApplyDisposition(IHeaderDictionary headers, HandleBlobMetadata note)
    {
        bool isActive = ActiveTypes.Contains(note.ContentType.Split(';')[0].Trim().ToLowerInvariant());
        if (note.Filename.Length == 0)
        {
            SetUnlessEmpty(headers, HeaderNames.ContentDisposition, isActive ? "attachment" : "");
            return;
        }

        var disposition = new ContentDispositionHeaderValue(isActive ? "attachment" : "inline");
        disposition.SetHttpFileName(Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(note.Filename)));
        headers.ContentDisposition = disposition.ToString();
    }

    private static long TtlSeconds(FoundBlob blob) => blob.Properties.ExpiresAt is { } expiresAt
        ? Math.Max(0, (long)Math.Round((expiresAt - blob.BlobMetadata.CreatedAt).TotalSeconds))
        : -1;

    private static void SetUnlessEmpty(IHeaderDictionary headers, string name, string value)
    {
        if (value.Length > 0)
        {
            headers[name] = value;
        }
    }

    private static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);

    private static string Time(DateTimeOffset value) =>
        value.ToString(HandleHeaders.TimeFormat, CultureInfo.InvariantCulture);
}
