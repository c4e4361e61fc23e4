using System.Globalization;
using System.Text.RegularExpressions;

namespace Ambry.Configuration;

/// <summary>
/// Expands MinIO's ranges, as in /data{1...4} and /rack{1...2}/disk{01...12}. A bound with a leading zero pads every
/// number to the width of the end. Bounds with letters are hexadecimal. Pure.
/// </summary>
internal static partial class Ellipsis
{
    /// <summary>Far above any command line, and stops a mistyped bound early.</summary>
    private const int ItemsMax = 4096;

    public static bool HasRange(string text) => RangeForm().IsMatch(text);

    /// <summary>The first range varies slowest. A text without a range is its only item.</summary>
    /// <exception cref="StartupException">A range is malformed.</exception>
    public static IReadOnlyList<string> Expand(string pattern)
    {
        if (Array.Exists(RangeForm().Replace(pattern, "/").Split('{')[1..], rest => rest.Split('/')[0].Contains("..")))
        {
            throw new StartupException($"'{pattern}' has a malformed range: write it like {{1...4}}, with three dots.");
        }

        List<string> items = [""];
        int done = 0;
        foreach (Match range in RangeForm().Matches(pattern))
        {
            string before = pattern[done..range.Index];
            string[] numbers = NumbersOf(range, pattern, ItemsMax / items.Count);
            items = [.. items.SelectMany(_ => numbers, (item, number) => item + before + number)];
            done = range.Index + range.Length;
        }

        return items.ConvertAll(item => item + pattern[done..]);
    }

    private static string[] NumbersOf(Match range, string pattern, int countMax)
    {
        (string first, string last) = (range.Groups[1].Value, range.Groups[2].Value);
        bool isHexadecimal = !(first + last).All(char.IsAsciiDigit);
        NumberStyles style = isHexadecimal ? NumberStyles.AllowHexSpecifier : NumberStyles.None;
        int start = int.Parse(first, style, CultureInfo.InvariantCulture);
        int end = int.Parse(last, style, CultureInfo.InvariantCulture);
        if (end < start || end - start >= countMax)
        {
            throw new StartupException(end < start
                ? $"'{pattern}' has the range {range.Value}, which ends before it starts."
                : $"'{pattern}' expands to more than {ItemsMax} items.");
        }

        int width = first is ['0', _, ..] || last is ['0', _, ..] ? last.Length : 1;
        string format = $"{(isHexadecimal ? 'x' : 'D')}{width}";
        return [.. Enumerable.Range(start, end - start + 1).Select(n => n.ToString(format, null))];
    }

    [GeneratedRegex(@"\{([0-9a-f]{1,7})\.\.\.([0-9a-f]{1,7})\}")]
    private static partial Regex RangeForm();
}
