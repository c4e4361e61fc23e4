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
/// Evaluates the conditions of GET, HEAD and a copy source in the order of RFC 9110, section 13.2.2: If-Match overrides
/// If-Unmodified-Since, and If-None-Match overrides If-Modified-Since. Malformed dates and empty headers are ignored.
/// Stateless.
/// </summary>
public static class ReadConditions
{
    private const string CopyPrefix = "x-amz-copy-source-";

    /// <summary>Evaluates a GET or HEAD of an existing object.</summary>
    /// <param name="etag">Without quotes.</param>
    public static ConditionOutcome Evaluate(S3Headers headers, string etag, DateTimeOffset lastModified) =>
        Decide(headers, "", etag, lastModified);

    /// <summary>Evaluates an existing copy source. "Not modified" counts as a failed precondition.</summary>
    /// <param name="etag">Without quotes.</param>
    public static ConditionOutcome EvaluateCopySource(S3Headers headers, string etag, DateTimeOffset lastModified) =>
        Decide(headers, CopyPrefix, etag, lastModified) == ConditionOutcome.Proceed
            ? ConditionOutcome.Proceed
            : ConditionOutcome.PreconditionFailed;

    /// <param name="prefix">The name prefix of the condition headers.</param>
    internal static ConditionOutcome Decide(
        S3Headers headers, string prefix, string etag, DateTimeOffset lastModified)
    {
        var modified = S3Dates.WholeSeconds(lastModified);
        if (Value(headers, prefix, "if-match") is { } match)
        {
            if (!ETagList.Matches(match, etag, weak: false))
            {
                return ConditionOutcome.PreconditionFailed;
            }
        }
        else if (Date(headers, prefix, "if-unmodified-since") is { } unmodifiedSince && modified > unmodifiedSince)
        {
            return ConditionOutcome.PreconditionFailed;
        }

        if (Value(headers, prefix, "if-none-match") is { } noneMatch)
        {
            return ETagList.Matches(noneMatch, etag, weak: true)
                ? ConditionOutcome.NotModified
                : ConditionOutcome.Proceed;
        }

        return Date(headers, prefix, "if-modified-since") is { } since && modified <= since
            ? ConditionOutcome.NotModified
            : ConditionOutcome.Proceed;
    }

    private static string? Value(S3Headers headers, string prefix, string name) =>
        headers[prefix + name] is { Length: > 0 } value ? value : null;

    private static DateTimeOffset? Date(S3Headers headers, string prefix, string name) =>
        Value(headers, prefix, name) is { } value && S3Dates.TryParseHttp(value, out var time) ? time : null;
}
