using System.Text;
using System.Text.RegularExpressions;

namespace Ambry.Identity.Ldap;

/// <summary>Gives the spellings of a distinguished name (RFC 4514) one form. Pure.</summary>
internal static partial class DistinguishedNames
{
    public const int LengthMax = 1024;

    /// <summary>
    /// Returns the name with types in lower case, without optional spaces, and with the fewest escapes. Values keep
    /// their case, which comparisons ignore. Null if the text is no name.
    /// </summary>
    public static string? TryNormalize(string text) =>
        TryParse(text) is { } parts && string.Join(',', parts) is { Length: <= LengthMax } name ? name : null;

    public static bool IsWithin(string name, string root) => TryParse(name) is { } own && TryParse(root) is { } end
        && own.TakeLast(end.Count).SequenceEqual(end, StringComparer.OrdinalIgnoreCase);

    [GeneratedRegex(@"\G *(?<type>[A-Za-z0-9.-]+) *=(?> *)(?<value>(?> *(\\.|[^ \\,+;""\0]))+) *(?<end>[,+]|\z)")]
    private static partial Regex Assertion { get; }

    [GeneratedRegex(@"(?<bytes>(\\[0-9A-Fa-f]{2})+)|\\.")]
    private static partial Regex Escape { get; }

    [GeneratedRegex(@"[\\,+;""<>\x00-\x1f]|\A[ #]| \z")]
    private static partial Regex Special { get; }

    private static List<string>? TryParse(string text)
    {
        List<string> parts = [];
        List<string> assertions = [];
        for (Match one = Assertion.Match(text.Length > 3 * LengthMax ? "" : text); one.Success; one = one.NextMatch())
        {
            string value = Escape.Replace(one.Groups["value"].Value, Decode);
            if (value.Contains('\uFFFD', StringComparison.Ordinal))
            {
                return null;
            }

            assertions.Add($"{one.Groups["type"].Value.ToLowerInvariant()}={Special.Replace(value, Encode)}");
            if (one.Groups["end"].Value != "+")
            {
                parts.Add(string.Join('+', assertions.Order(StringComparer.OrdinalIgnoreCase)));
                assertions.Clear();
            }

            if (one.Groups["end"].Length == 0)
            {
                return parts;
            }
        }

        return null;
    }

    private static string Decode(Match escape) => escape.Groups["bytes"].Success
        ? Encoding.UTF8.GetString(Convert.FromHexString(escape.Value.Replace("\\", "", StringComparison.Ordinal)))
        : escape.Value[1..];

    private static string Encode(Match one) => one.Value[0] < ' ' ? $"\\{(int)one.Value[0]:x2}" : $"\\{one.Value}";
}
