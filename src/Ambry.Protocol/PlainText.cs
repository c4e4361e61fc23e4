using System.Buffers;
using System.Text;

namespace Ambry.Protocol;

/// <summary>
/// Untrusted text, such as a key or user name, made safe for a line of a terminal, log or report. Line breaks, terminal
/// controls and bidirectional marks appear as \uXXXX. Immutable.
/// </summary>
/// <remarks>
/// Every method that accepts an arbitrary line takes this type. Strings convert implicitly, so callers cannot forget to
/// escape. Escaping is idempotent and uses JSON's syntax, so a JSON document keeps its meaning.
/// </remarks>
public readonly record struct PlainText
{
    // Control characters (C0, DEL, C1), Unicode line and paragraph separators, and bidirectional marks.
    private static readonly char[] Marks =
    [
        .. Range('\u0000', '\u001f'), .. Range('\u007f', '\u009f'), '\u061c', '\u200e', '\u200f',
        .. Range('\u2028', '\u202e'), .. Range('\u2066', '\u2069'),
    ];

    private static readonly SearchValues<char> Special = SearchValues.Create(Marks);
    private static readonly SearchValues<char> SpecialInLines = SearchValues.Create([.. Marks.Where(c => c != '\n')]);

    private readonly string? _original;

    private PlainText(string? original) => _original = original;

    public static implicit operator PlainText(string? text) => new(text);

    /// <summary>Converts bytes that are usually UTF-8, such as an object key.</summary>
    public static PlainText Of(ReadOnlySpan<byte> utf8) => new(Encoding.UTF8.GetString(utf8));

    /// <summary>Escapes multi-line text that this program assembled, keeping its line feeds.</summary>
    public static string OfLines(string text) => Escape(text, SpecialInLines);

    /// <summary>Returns the escaped text.</summary>
    public override string ToString() => Escape(_original ?? "", Special);

    private static string Escape(string text, SearchValues<char> special)
    {
        ReadOnlySpan<char> rest = text;
        int next = rest.IndexOfAny(special);
        if (next < 0)
        {
            return text;
        }

        var plain = new StringBuilder(text.Length + 16);
        for (; next >= 0; next = rest.IndexOfAny(special))
        {
            plain.Append(rest[..next]).Append("\\u").Append(((int)rest[next]).ToString("x4", null));
            rest = rest[(next + 1)..];
        }

        return plain.Append(rest).ToString();
    }

    private static IEnumerable<char> Range(char first, char last) =>
        Enumerable.Range(first, last - first + 1).Select(c => (char)c);
}
