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

    /// <param name="etag">Without quotes.</param>
    public static bool HoldOfSource(S3Headers headers, string etag, DateTimeOffset lastModified) =>
        ReadConditions.Decide(headers, SourcePrefix, etag, lastModified) == ConditionOutcome.Proceed;

    /// <param name="etag">Null when the new key is unused: only conditions that require an object fail.</param>
    public static bool HoldOfTarget(S3Headers headers, string? etag, DateTimeOffset lastModified) => etag is null
        ? string.IsNullOrWhiteSpace(headers["If-Match"]) && string.IsNullOrWhiteSpace(headers["If-Modified-Since"])
        : ReadConditions.Decide(headers, "", etag, lastModified) == ConditionOutcome.Proceed;
}
