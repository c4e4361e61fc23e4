using Ambry.S3.Checksums;
using Ambry.S3.CrossOrigin;

namespace Ambry.Gateway;

/// <summary>Cross-origin rules for buckets that have none of their own. Immutable.</summary>
public sealed record CorsOptions
{
    /// <summary>
    /// Origins that may read responses, such as "https://app.example" or "https://*.example"; "*" for any. When empty,
    /// only bucket rules apply.
    /// </summary>
    public IReadOnlyList<string> AllowedOrigins { get; init; } = [];

    public IReadOnlyList<string> AllowedMethods { get; init; } = ["GET", "HEAD", "PUT", "POST", "DELETE"];

    /// <summary>
    /// The headers that a browser upload must read: without ETag, a page cannot complete a multipart upload.
    /// </summary>
    public IReadOnlyList<string> ExposedHeaders { get; init; } =
    [
        "ETag", "Content-Length", "Content-Range", "Accept-Ranges", "Last-Modified", "Location", "x-amz-request-id",
        "x-amz-id-2", "x-amz-version-id", "x-amz-mp-parts-count", "x-amz-checksum-type",
        .. ChecksumAlgorithms.All.Select(ChecksumAlgorithms.HeaderName),
    ];

    /// <summary>How long a browser may cache a preflight; browsers cap it at two hours or less.</summary>
    public TimeSpan MaxAge { get; init; } = TimeSpan.FromHours(1);

    /// <summary>Converts the options to bucket rules; null when there are no origins.</summary>
    internal CorsConfiguration? ToRules() => AllowedOrigins.Count == 0
        ? null
        : new CorsConfiguration(
        [
            new CorsRule(AllowedOrigins, AllowedMethods)
            {
                Headers = ["*"],
                ExposedHeaders = ExposedHeaders,
                MaxAgeSeconds = (int)MaxAge.TotalSeconds,
            },
        ]);
}
