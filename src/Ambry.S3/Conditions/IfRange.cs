using Ambry.S3.Names;

namespace Ambry.S3.Conditions;

/// <summary>
/// If-Range: a resuming client gets the range if the object is unchanged, else the whole object. Stateless.
/// </summary>
public static class IfRange
{
    /// <summary>Whether the Range header applies; if not, the response is the whole object.</summary>
    /// <param name="value">A strong ETag or a date; null or empty when the header is absent.</param>
    /// <param name="etag">Without quotes.</param>
    public static bool Permits(string? value, string etag, DateTimeOffset lastModified)
    {
        if (string.IsNullOrWhiteSpace(value))
        {
            return true;
        }

        // The date must match exactly: an earlier or later one identifies a different object.
        if (S3Dates.TryParseHttp(value, out var time))
        {
            return time == S3Dates.WholeSeconds(lastModified);
        }

        return ETagList.Single(value) == etag;
    }
}
