using System.Globalization;
using Ambry.S3.Names;

namespace Ambry.S3.Auth;

/// <summary>The date formats of signed requests.</summary>
internal static class AmzDate
{
    private const string Basic = "yyyyMMdd'T'HHmmss'Z'";

    /// <summary>Parses yyyyMMdd'T'HHmmss'Z' by hand: every request has one, and a format string is slow.</summary>
    public static bool TryParseBasic(ReadOnlySpan<char> text, out DateTimeOffset time)
    {
        time = default;
        if (text.Length != 16 || text[8] != 'T' || text[15] != 'Z' || !TryParseDay(text[..8], out var day)
            || Digits(text[9..11]) is not (>= 0 and < 24 and var hours)
            || Digits(text[11..13]) is not (>= 0 and < 60 and var minutes)
            || Digits(text[13..15]) is not (>= 0 and < 60 and var seconds))
        {
            return false;
        }

        time = new DateTimeOffset(day + new TimeSpan(hours, minutes, seconds), TimeSpan.Zero);
        return true;
    }

    /// <summary>Parses yyyyMMdd.</summary>
    public static bool TryParseDay(ReadOnlySpan<char> text, out DateTime day)
    {
        day = default;
        if (text.Length != 8
            || Digits(text[..4]) is not (>= 1 and var year)
            || Digits(text[4..6]) is not (>= 1 and <= 12 and var month)
            || Digits(text[6..]) is not (>= 1 and var ofMonth) || ofMonth > DateTime.DaysInMonth(year, month))
        {
            return false;
        }

        day = new DateTime(year, month, ofMonth);
        return true;
    }

    /// <summary>Parses the Date header: an HTTP date or the X-Amz-Date format.</summary>
    public static bool TryParseDateHeader(string? text, out DateTimeOffset time) =>
        S3Dates.TryParseHttp(text ?? "", out time) || TryParseBasic(text, out time);

    public static string ToBasic(DateTimeOffset time) =>
        time.UtcDateTime.ToString(Basic, CultureInfo.InvariantCulture);

    /// <summary>Formats a time for error documents.</summary>
    public static string ToIso(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>The value of a few decimal digits; -1 if there is another character.</summary>
    private static int Digits(ReadOnlySpan<char> text)
    {
        var value = 0;
        foreach (var digit in text)
        {
            if (!char.IsAsciiDigit(digit))
            {
                return -1;
            }

            value = (10 * value) + (digit - '0');
        }

        return value;
    }
}
