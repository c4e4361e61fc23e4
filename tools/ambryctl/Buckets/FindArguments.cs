using System.Globalization;
using System.Text.RegularExpressions;

namespace Ambry.Control.Buckets;

/// <summary>Reads the sizes and times of a search. A form with two meanings is refused. Pure.</summary>
internal static partial class FindArguments
{
    private static readonly string[] TimeFormats =
        ["yyyy-M-d", "yyyy-M-d'T'H:mmK", "yyyy-M-d'T'H:mm:ss.FFFFFFFK", "yyyy-M-d H:mmK", "yyyy-M-d H:mm:ss.FFFFFFFK"];

    /// <summary>Units are powers of 1,024, as in the configuration. "1.500" is 1,500 in many countries.</summary>
    /// <exception cref="UsageException">The text is no size.</exception>
    public static long ParseSize(string text)
    {
        if (Size().Match(text.Trim()) is { Success: true, Groups: var parts })
        {
            int power = "BKMGT".IndexOf(parts["unit"].Value, StringComparison.OrdinalIgnoreCase);
            decimal bytes = decimal.Parse(parts["number"].Value, CultureInfo.InvariantCulture) * (1L << (10 * power));
            if (bytes <= long.MaxValue && (power > 0 || decimal.IsInteger(bytes)))
            {
                return (long)bytes;
            }
        }

        throw new UsageException(
            $"'{text}' is no size. Write it like 4096, 500KiB or 1.5GiB: without separators, and up to two decimals.");
    }

    /// <summary>A date begins with its year, because 01/02/2026 names two days.</summary>
    /// <exception cref="UsageException">The text is neither an age nor a time.</exception>
    public static DateTimeOffset ParseTime(string text, DateTimeOffset now)
    {
        if (Age().Match(text.Trim()) is { Success: true, Groups: var parts })
        {
            long unitSeconds = parts["unit"].Value switch { "s" => 1, "m" => 60, "h" => 3600, _ => 86_400 };
            return now.AddSeconds(-unitSeconds * int.Parse(parts["number"].Value, CultureInfo.InvariantCulture));
        }

        const DateTimeStyles Styles = DateTimeStyles.AssumeUniversal | DateTimeStyles.AllowWhiteSpaces;
        string plain = text.Trim().Replace('/', '-').Replace(" UTC", "Z", StringComparison.Ordinal);
        return DateTimeOffset.TryParseExact(plain, TimeFormats, CultureInfo.InvariantCulture, Styles, out var time)
            ? time
            : throw new UsageException(
                $"'{text}' is neither an age such as 12h or 7d nor a time such as 2026-01-31 or 2026-01-31T08:00.");
    }

    [GeneratedRegex(@"^(?<number>[0-9]{1,15}(\.[0-9]{1,2})?)\s*((?<unit>[KMGTkmgt])[Ii]?)?([Bb]|bytes?)?$")]
    private static partial Regex Size();

    [GeneratedRegex(@"^(?<number>[0-9]{1,5})\s*(?<unit>[smhd])$")]
    private static partial Regex Age();
}
