using System.Globalization;

namespace Ambry.S3.Names;

/// <summary>The date formats of S3. All times are UTC.</summary>
public static class S3Dates
{
    /// <summary>The buffer size that <see cref="WriteIso"/> needs; the result is shorter.</summary>
    public const int IsoRoomBytes = 28;

    private const string IsoFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";
    private const string IsoSecondsFormat = "yyyy-MM-dd'T'HH:mm:ss'Z'";
    private const string BasicFormat = "yyyyMMdd'T'HHmmss'Z'";

    private static readonly string[] Zones = ["GMT", "UTC", "+0000", "-0000"];

    /// <summary>
    /// The three formats that RFC 9110 requires a recipient to accept, the preferred one first, without the name of the
    /// day. Clients that use a mail library spell the zone differently.
    /// </summary>
    private static readonly string[] HttpFormats =
    [
        .. Zones.Select(zone => $"d MMM yyyy HH:mm:ss '{zone}'"),
        "dd-MMM-yy HH:mm:ss 'GMT'",
        "MMM d HH:mm:ss yyyy",
    ];

    private static readonly HashSet<string> DayNames = new(
        [.. DateTimeFormatInfo.InvariantInfo.DayNames, .. DateTimeFormatInfo.InvariantInfo.AbbreviatedDayNames],
        StringComparer.OrdinalIgnoreCase);

    /// <summary>
    /// Writes a time for XML and returns the length. Uses whole seconds, because clients compare it with headers, and
    /// exactly three fraction digits, because older SDKs fail on any other count.
    /// </summary>
    /// <param name="text">At least <see cref="IsoRoomBytes"/> long.</param>
    public static int WriteIso(DateTimeOffset time, Span<byte> text)
    {
        // The round-trip format has four extra digits, but is several times faster than a custom pattern.
        if (!time.UtcDateTime.TryFormat(text, out _, "O", CultureInfo.InvariantCulture))
        {
            throw new ArgumentException("The place for the date is too small.", nameof(text));
        }

        const int UpToSeconds = 19;
        ".000Z"u8.CopyTo(text[UpToSeconds..]);
        return UpToSeconds + ".000Z"u8.Length;
    }

    /// <summary>For headers: RFC 1123, whole seconds.</summary>
    public static string FormatHttp(DateTimeOffset time) =>
        time.UtcDateTime.ToString("R", CultureInfo.InvariantCulture);

    /// <summary>For x-amz-date.</summary>
    public static string FormatBasic(DateTimeOffset time) =>
        time.UtcDateTime.ToString(BasicFormat, CultureInfo.InvariantCulture);

    /// <summary>Parses any of the three HTTP date formats. As at AWS, the day's name need not fit the date.</summary>
    public static bool TryParseHttp(string value, out DateTimeOffset time)
    {
        time = default;
        var text = value.AsSpan().Trim();
        var end = text.IndexOfAny(',', ' ');
        return end > 0 && DayNames.GetAlternateLookup<ReadOnlySpan<char>>().Contains(text[..end])
            && DateTimeOffset.TryParseExact(
                text[(end + 1)..].TrimStart(),
                HttpFormats,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal | DateTimeStyles.AllowInnerWhite,
                out time);
    }

    /// <summary>Parses an HTTP date or an XML timestamp: SDKs differ in which they send.</summary>
    public static bool TryParseAny(string value, out DateTimeOffset time) =>
        TryParseHttp(value, out time) || DateTimeOffset.TryParseExact(
            value.Trim(),
            [IsoFormat, IsoSecondsFormat],
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal,
            out time);

    /// <summary>The basic form of x-amz-date.</summary>
    public static bool TryParseBasic(string value, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(
            value,
            BasicFormat,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal,
            out time);

    /// <summary>Truncates to whole seconds for comparison with HTTP dates, which have no fractions.</summary>
    internal static DateTimeOffset WholeSeconds(DateTimeOffset time) =>
        new(time.UtcTicks - (time.UtcTicks % TimeSpan.TicksPerSecond), TimeSpan.Zero);
}
