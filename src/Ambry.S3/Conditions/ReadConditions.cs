using Ambry.S3.Names;
using Ambry.S3.Requests;

namespace Ambry.S3.Conditions;

public enum ConditionOutcome
{
    Proceed,

    /// <summary>304 for a read.</summary>
    NotModified,

    /// <summary>412.</summary>
    PreconditionFailed,
}

/// <summary>
/// Evaluates the conditions on an existing object in the order of RFC 9110, section 13.2.2: If-Match overrides
/// If-Unmodified-Since, and If-None-Match overrides If-Modified-Since. Empty headers are ignored. Stateless.
/// </summary>
public static class ReadConditions
{
    private const string Match = "If-Match";
    private const string NoneMatch = "If-None-Match";
    private const string ModifiedSince = "If-Modified-Since";
    private const string UnmodifiedSince = "If-Unmodified-Since";

    /// <summary>
    /// Evaluates a GET or HEAD. As at AWS, it ignores a malformed date, and If-Modified-Since in the future: a cache
    /// with a fast clock would miss changes.
    /// </summary>
    /// <param name="etag">Without quotes.</param>
    public static ConditionOutcome Evaluate(
        S3Headers headers, string etag, DateTimeOffset lastModified, DateTimeOffset now) =>
        FindFailed(headers, "", etag, lastModified, isRead: true) switch
        {
            null => ConditionOutcome.Proceed,
            Match or UnmodifiedSince => ConditionOutcome.PreconditionFailed,

            // Another gateway with a faster clock may have written the object.
            ModifiedSince when Date(headers, ModifiedSince, isRead: true) is var since
                && since > now && since > lastModified => ConditionOutcome.Proceed,
            _ => ConditionOutcome.NotModified,
        };

    /// <summary>The header that fails for the source of a copy; null if all hold.</summary>
    /// <param name="etag">Without quotes.</param>
    public static string? FindFailedOfCopySource(S3Headers headers, string etag, DateTimeOffset lastModified) =>
        FindFailed(headers, CopySource.HeaderName + "-", etag, lastModified);

    /// <summary>The first header that fails; null if all hold.</summary>
    /// <param name="prefix">The name prefix of the condition headers.</param>
    /// <param name="isRead">A read accepts only HTTP dates. A change also accepts those of ISO 8601.</param>
    internal static string? FindFailed(
        S3Headers headers, string prefix, string etag, DateTimeOffset lastModified, bool isRead = false)
    {
        var modified = S3Dates.WholeSeconds(lastModified);
        if (headers[prefix + Match] is { Length: > 0 } match)
        {
            if (!ETagList.Matches(match, etag, weak: false))
            {
                return prefix + Match;
            }
        }
        else if (modified > Date(headers, prefix + UnmodifiedSince, isRead))
        {
            return prefix + UnmodifiedSince;
        }

        if (headers[prefix + NoneMatch] is { Length: > 0 } noneMatch)
        {
            return ETagList.Matches(noneMatch, etag, weak: true) ? prefix + NoneMatch : null;
        }

        return modified <= Date(headers, prefix + ModifiedSince, isRead) ? prefix + ModifiedSince : null;
    }

    private static DateTimeOffset? Date(S3Headers headers, string name, bool isRead) =>
        headers[name] is { } value
        && (isRead ? S3Dates.TryParseHttp(value, out var time) : S3Dates.TryParseAny(value, out time))
            ? time
            : null;
}
