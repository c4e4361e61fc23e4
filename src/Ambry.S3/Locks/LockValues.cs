using System.Globalization;
using System.Text.RegularExpressions;
using Ambry.S3.Requests;

namespace Ambry.S3.Locks;

/// <summary>The texts of object lock, in headers and documents. Parsers return null for an invalid text.</summary>
public static partial class LockValues
{
    public const string HeaderPrefix = "x-amz-object-lock-";
    public const string ModeHeader = HeaderPrefix + "mode";
    public const string UntilHeader = HeaderPrefix + "retain-until-date";
    public const string LegalHoldHeader = HeaderPrefix + "legal-hold";

    /// <summary>Whether a request asks to bypass governance. The permission check and the handlers share it.</summary>
    public static bool WantsBypass(S3Headers headers) => IsTrue(headers["x-amz-bypass-governance-retention"]);

    public static bool WantsBucketLock(S3Headers headers) => IsTrue(headers["x-amz-bucket-object-lock-enabled"]);

    public static string FormatMode(bool isCompliance) => isCompliance ? "COMPLIANCE" : "GOVERNANCE";

    /// <summary>True for compliance, false for governance.</summary>
    public static bool? ParseMode(string? text) => Parse(text, FormatMode);

    public static string FormatHold(bool isOn) => isOn ? "ON" : "OFF";

    public static bool? ParseHold(string? text) => Parse(text, FormatHold);

    /// <summary>Keeps the milliseconds, so a client that sends a date back does not shorten the retention.</summary>
    public static string FormatDate(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>RFC 3339, cut to milliseconds. Clients written in Go send nine digits of fraction.</summary>
    public static DateTimeOffset? ParseDate(string? text) => text is not null && DateForm().IsMatch(text.Trim())
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time)
            ? DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds())
            : null;

    private static bool IsTrue(string? text) => bool.TryParse(text, out var value) && value;

    private static bool? Parse(string? text, Func<bool, string> format) =>
        text?.Trim() == format(true) ? true : text?.Trim() == format(false) ? false : null;

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:?\d\d)$")]
    private static partial Regex DateForm();
}
