using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Ambry.Integration.Tests.Mutation;

/// <summary>Changes the bytes, words and structure of an input. A string holds a byte in each character.</summary>
internal sealed partial class Mutator(Random random)
{
    private const int GrowthBytesMax = 128 * 1024;

    private static readonly string[] Numbers =
    [
        "0", "-1", "1", "255", "256", "65536", "2147483647", "-2147483648", "4294967295", "7fffffff", "1e400", "0.5",
        "9223372036854775807", "-9223372036854775808", "18446744073709551615",
    ];

    private static readonly string[] Texts =
    [
        "", " ", ".", "..", "/", "%", "%ff", "*", ":", "true", "\0", "\r\n", "\u00ff", "\\ud800", "\\u0000", "&#10;",
        "0001-01-01T00:00:00Z", "9999-12-31T23:59:59.9999999Z", new('A', 2000),
    ];

    private static readonly string[] Values = ["null", "null", "null", "[]", "{}", "[null]", "true", "false"];

    /// <summary>Lengths and counts, in both byte orders and as variable-length integers.</summary>
    private static readonly string[] Integers =
    [
        "00", "7f", "80", "ff", "00000000", "ffffffff", "ffffff7f", "7fffffff", "00000004", "00400000", "ffffffff07",
        "ffffffffffffff7f", "ffffffffffffffffff01",
    ];

    public byte[] Mutate(byte[] valid)
    {
        string text = Encoding.Latin1.GetString(valid);
        do
        {
            text = (random.Next(4), text) switch
            {
                (0, _) => ChangeBytes(text),
                (1, _) => Replace(text, Find(Words(), text), _ => Pick(random.Next(2) == 0 ? Numbers : Texts)),
                (_, ['{', ..]) => Replace(text, FindJsonValues(text), ChangeJson),
                (_, ['<', ..]) => Replace(text, Find(Elements(), text), ChangeXml),
                (2, _) => Replace(text, Find(Lines(), text), line => Repeat(line, CountFor(line))),
                _ => ChangeBytes(text),
            };
        }
        while (text.Length < GrowthBytesMax / 16 && random.Next(3) == 0);

        return Encoding.Latin1.GetBytes(text);
    }

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static List<Range> Find(Regex pattern, string text) =>
        [.. pattern.Matches(text).Select(match => match.Groups[1]).Select(one => one.Index..(one.Index + one.Length))];

    private static List<Range> FindJsonValues(string text)
    {
        var reader = new Utf8JsonReader(Encoding.Latin1.GetBytes(text));
        List<Range> values = [];
        try
        {
            while (reader.Read())
            {
                Utf8JsonReader end = reader;
                if (reader.TokenType
                    is not (JsonTokenType.PropertyName or JsonTokenType.EndArray or JsonTokenType.EndObject))
                {
                    end.Skip();
                    values.Add((int)reader.TokenStartIndex..(int)end.BytesConsumed);
                }
            }

            return values;
        }
        catch (JsonException)
        {
            return [];
        }
    }

    [GeneratedRegex("([A-Za-z0-9]+)")]
    private static partial Regex Words();

    [GeneratedRegex("^(.*\n)", RegexOptions.Multiline)]
    private static partial Regex Lines();

    [GeneratedRegex(@"(?=(<(\w+)>.*?</\2>))")]
    private static partial Regex Elements();

    private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];

    private int CountFor(string part) => random.Next(16) == 0 ? GrowthBytesMax / (part.Length + 1) : Pick([0, 2, 70]);

    /// <summary>Changes one part, or puts another one in its place.</summary>
    private string Replace(string text, List<Range> parts, Func<string, string> change)
    {
        if (parts is [])
        {
            return ChangeBytes(text);
        }

        Range part = Pick(parts);
        return text[..part.Start] + (random.Next(8) == 0 ? text[Pick(parts)] : change(text[part])) + text[part.End..];
    }

    private string ChangeBytes(string text)
    {
        int at = random.Next(text.Length + 1);
        string part = text.Substring(at, random.Next(Math.Min(16, text.Length - at) + 1));
        string integer = Encoding.Latin1.GetString(Convert.FromHexString(Pick(Integers)));
        (string added, int removed) = random.Next(7) switch
        {
            0 => ("", text.Length),
            1 => (Repeat(part, CountFor(part)), part.Length),
            2 => (integer, integer.Length),
            3 => (integer, 1),
            4 => ($"{(char)random.Next(256)}", random.Next(2)),
            _ => ($"{(char)(text.ElementAtOrDefault(at) ^ (1 << random.Next(8)))}", 1),
        };
        return text[..at] + added + text[Math.Min(text.Length, at + removed)..];
    }

    private string ChangeJson(string value) => (random.Next(8), value) switch
    {
        (0, _) => Nest("[", value, "]"),
        (1, _) => Pick(Numbers),
        (2 or 3, _) => Pick(Values),
        (_, ['[' or '{', .. var inner, _]) => value[0] + Repeat(inner + ",", CountFor(inner)).TrimEnd(',') + value[^1],
        (not 7, ['"', .. var inner, _]) when inner.Replace("\\u002B", "+") is var plain && Base64.IsValid(plain) =>
            $"\"{Convert.ToBase64String(Mutate(Convert.FromBase64String(plain)))}\"",
        (_, ['"', ..]) => $"\"{Pick(Texts)}\"",
        (_, "true" or "false") => value == "true" ? "false" : "true",
        _ => Pick(Numbers),
    };

    private string ChangeXml(string element)
    {
        (string open, string close) = (element[..(element.IndexOf('>') + 1)], element[element.LastIndexOf('<')..]);
        return random.Next(4) switch
        {
            0 => Repeat(element, CountFor(element)),
            1 => open + Nest("<a>", element, "</a>") + close,
            2 => open + Pick(Numbers) + close,
            _ => open + Pick(Texts) + close,
        };
    }

    private string Nest(string open, string inner, string close)
    {
        int depth = CountFor(open + close);
        return Repeat(open, depth) + inner + Repeat(close, depth);
    }
}
