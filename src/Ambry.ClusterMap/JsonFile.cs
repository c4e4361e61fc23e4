using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Ambry.ClusterMap;

/// <summary>
/// A JSON file that people edit: any Unicode encoding, with comments and trailing commas. Every string in it can be
/// read without an exception. Syntax errors quote at most one character, because the file may hold secrets. Immutable.
/// </summary>
public sealed class JsonFile : IDisposable
{
    private const int DepthMax = 16;
    private const int QuotedBytesMax = 100;

    private static readonly JsonDocumentOptions Lenient = new()
    {
        MaxDepth = DepthMax,
        AllowTrailingCommas = true,
        CommentHandling = JsonCommentHandling.Skip,
    };

    private readonly ReadOnlyMemory<byte> _text;
    private readonly JsonDocument _document;

    private JsonFile(ReadOnlyMemory<byte> text)
    {
        _text = text;
        _document = JsonDocument.Parse(text, Lenient);
    }

    public JsonElement Root => _document.RootElement;

    /// <summary>Null when the file is not JSON.</summary>
    /// <param name="fault">Completes the sentence "the file …".</param>
    public static JsonFile? Parse(ReadOnlyMemory<byte> file, out string fault)
    {
        ReadOnlyMemory<byte> text = TextFile.ToUtf8(file);
        try
        {
            fault = TextFile.FindFault(text.Span) ?? FindBadEscape(text.Span) ?? "";
            return fault.Length == 0 ? new JsonFile(text) : null;
        }
        catch (JsonException syntax)
        {
            fault = $"is not JSON: {Explain(text.Span, syntax)}";
            return null;
        }
    }

    /// <summary>
    /// Reads 6001, and also "6001" and 6001.0, which templates produce. Refuses 6.000, which may mean six thousand.
    /// </summary>
    public static bool TryGetInteger(JsonElement value, out long number)
    {
        if (value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out number))
        {
            return true;
        }

        string text = value.ToString();
        string digits = text.EndsWith(".0", StringComparison.Ordinal) ? text[..^2] : text;
        return long.TryParse(digits, NumberStyles.Integer, CultureInfo.InvariantCulture, out number);
    }

    /// <summary>"; found VALUE" for an error message; empty for a long value, and for one with an object.</summary>
    public static string Quote(JsonElement value)
    {
        ReadOnlySpan<byte> raw = JsonMarshal.GetRawUtf8Value(value);
        return raw.Length > QuotedBytesMax || raw.Contains((byte)'{')
            ? ""
            : "; found " + string.Join(' ', value.GetRawText().Split('\n', StringSplitOptions.TrimEntries));
    }

    /// <summary>The line, counted from 1, where a value of this file begins.</summary>
    public int LineOf(JsonElement value)
    {
        // The document does not copy its input, so the raw value is a slice of the text.
        _text.Span.Overlaps(JsonMarshal.GetRawUtf8Value(value), out int offset);
        return LineAt(_text.Span, offset);
    }

    public void Dispose() => _document.Dispose();

    private static int LineAt(ReadOnlySpan<byte> text, int offset) => text[..offset].Count((byte)'\n') + 1;

    /// <summary>The parser accepts NUL and unpaired surrogates, but paths and string conversion throw.</summary>
    private static string? FindBadEscape(ReadOnlySpan<byte> text)
    {
        if (text.IndexOf(@"\u"u8) < 0)
        {
            return null;
        }

        var reader = new Utf8JsonReader(
            text, new JsonReaderOptions { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
        while (reader.Read())
        {
            if (reader.ValueIsEscaped && !IsText(ref reader))
            {
                return $"has a \\u escape that is not a character (line {LineAt(text, (int)reader.TokenStartIndex)})";
            }
        }

        return null;
    }

    private static bool IsText(ref Utf8JsonReader reader)
    {
        try
        {
            return !reader.GetString()!.Contains('\0');
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    private static string Explain(ReadOnlySpan<byte> text, JsonException syntax)
    {
        if (text.Trim(" \t\r\n"u8).IsEmpty)
        {
            return "it is empty";
        }

        int start = 0;
        for (long line = 0; line < syntax.LineNumber; line++)
        {
            start += text[start..].IndexOf((byte)'\n') + 1;
        }

        int offset = (int)Math.Min(text.Length, start + (syntax.BytePositionInLine ?? 0));
        int column = Encoding.UTF8.GetCharCount(text[start..offset]) + 1;
        return $"{CauseAt(text, offset)} (line {LineAt(text, offset)}, column {column})";
    }

    private static string CauseAt(ReadOnlySpan<byte> text, int offset)
    {
        if (offset == text.Length)
        {
            return "it ends too early; a closing quote or bracket is missing";
        }

        Rune.DecodeFromUtf8(text[offset..], out Rune found, out _);
        return found.Value switch
        {
            _ when text[..offset].EndsWith((byte)'\\') => "a backslash in a string must be doubled",
            '\'' or (>= 0x2018 and <= 0x201F) => $"use straight double quotes instead of {found}",
            '#' => "comments begin with //, not with #",
            '\r' or '\n' => "a closing quote is missing",
            '"' => "a comma or a colon is missing before the quote, or a bracket closes too early",
            < ' ' or > '~' => $"the character U+{found.Value:X4} is not allowed here",
            _ when Rune.IsLetterOrDigit(found) =>
                $"unexpected '{found}'; keys and text need double quotes, true and false are lower case",
            _ => $"unexpected '{found}'",
        };
    }
}
