using System.Globalization;

namespace Ambry.S3.Auth;

/// <summary>The date formats of signed requests.</summary>
internal static class AmzDate
{
    private const string Basic = "yyyyMMdd'T'HHmmss'Z'";

    private const DateTimeStyles Utc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;

    private static readonly string[] MailFormats =
        ["r", "ddd, dd MMM yyyy HH:mm:ss '+0000'", "ddd, dd MMM yyyy HH:mm:ss '-0000'"];

    public static bool TryParseBasic(string? text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, Basic, CultureInfo.InvariantCulture, Utc, out time);

    /// <summary>Parses the Date header: RFC 1123, also with an email-style zone, or the X-Amz-Date format.</summary>
    public static bool TryParseDateHeader(string? text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, MailFormats, CultureInfo.InvariantCulture, Utc, out time)
        || TryParseBasic(text, out time);

    public static string ToBasic(DateTimeOffset time) =>
        time.UtcDateTime.ToString(Basic, CultureInfo.InvariantCulture);

    /// <summary>Formats a time for error documents.</summary>
    public static string ToIso(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
