using System.Globalization;
using System.Text.RegularExpressions;

namespace Ambry.Admin.Minio;

/// <summary>Reads a duration as Go prints it, such as 1m0.5s. Pure.</summary>
internal static partial class GoDuration
{
    /// <summary>Go's greatest, about 292 years.</summary>
    private const double SecondsMax = long.MaxValue / 1e9;

    /// <summary>An empty text is zero.</summary>
    public static TimeSpan Parse(string text) => Part().Replace(text, "") is not ("" or "0")
        ? throw MinioErrors.Invalid("A duration is like 1h30m.")
        : TimeSpan.FromSeconds(Math.Min(SecondsMax, Part().Matches(text).Sum(SecondsOf)));

    private static double SecondsOf(Match part) =>
        double.Parse(part.Groups[1].ValueSpan, CultureInfo.InvariantCulture)
        * part.Groups[2].Value switch { "h" => 3600, "m" => 60, "s" => 1, "ms" => 1e-3, "ns" => 1e-9, _ => 1e-6 };

    [GeneratedRegex(@"([0-9]{1,9}(?:\.[0-9]{1,9})?)([nµum]s|h|m|s)")]
    private static partial Regex Part();
}
