using System.Globalization;
using System.Text.RegularExpressions;

namespace Ambry.Mc;

/// <summary>Reads durations as MinIO's client writes them, such as 7d10h.</summary>
internal static partial class Durations
{
    /// <summary>A century, so that a date can be computed from it.</summary>
    private const double SecondsMax = 36_500 * 86_400.0;

    /// <summary>Returns whole seconds; null for any other text.</summary>
    /// <param name="units">The letters that the flag takes, out of "wdhms".</param>
    public static TimeSpan? Parse(string text, string units)
    {
        Match[] parts = [.. Part().Matches(text).Where(part => units.Contains(part.Value[^1]))];
        double seconds = parts.Sum(part => double.Parse(part.ValueSpan[..^1], CultureInfo.InvariantCulture)
            * part.Value[^1] switch { 'w' => 604_800, 'd' => 86_400, 'h' => 3_600, 'm' => 60, _ => 1 });
        return parts.Length > 0 && parts.Sum(part => part.Length) == text.Length && seconds <= SecondsMax
            ? TimeSpan.FromSeconds((long)seconds)
            : null;
    }

    [GeneratedRegex(@"[0-9]+(\.[0-9]+)?[wdhms]")]
    private static partial Regex Part();
}
