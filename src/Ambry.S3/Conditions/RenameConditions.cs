using Ambry.S3.Requests;

namespace Ambry.S3.Conditions;

/// <summary>The conditions of RenameObject, on the object that is renamed and on the one that it replaces. Stateless.
/// </summary>
public static class RenameConditions
{
    private const string SourcePrefix = RenameSource.HeaderName + "-";

    private static readonly string[] Names = ["if-match", "if-none-match", "if-modified-since", "if-unmodified-since"];

    /// <summary>Whether a header is a rename condition.</summary>
    public static bool IsOne(string header) => Names.Any(name =>
        header.Equals(name, StringComparison.OrdinalIgnoreCase)
        || header.Equals(SourcePrefix + name, StringComparison.OrdinalIgnoreCase));

    /// <summary>The header that fails for the object that is renamed; null if all hold.</summary>
    /// <param name="etag">Without quotes.</param>
    public static string? FindFailedOfSource(S3Headers headers, string etag, DateTimeOffset lastModified) =>
        ReadConditions.FindFailed(headers, SourcePrefix, etag, lastModified);

    /// <summary>The header that fails for the new key; null if all hold.</summary>
    /// <param name="etag">Null when the new key is unused: only conditions that require an object fail.</param>
    public static string? FindFailedOfTarget(S3Headers headers, string? etag, DateTimeOffset lastModified) =>
        etag is not null ? ReadConditions.FindFailed(headers, "", etag, lastModified)
        : !string.IsNullOrWhiteSpace(headers["If-Match"]) ? "If-Match"
        : !string.IsNullOrWhiteSpace(headers["If-Modified-Since"]) ? "If-Modified-Since"
        : null;
}
