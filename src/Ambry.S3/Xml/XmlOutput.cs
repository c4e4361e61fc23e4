using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using Ambry.S3.Listing;
using Ambry.S3.Names;

namespace Ambry.S3.Xml;

/// <summary>
/// Writes response documents in UTF-8, with few attributes and no white space between elements. No text content can
/// break the document's structure. Not thread safe.
/// </summary>
public sealed class XmlOutput(IBufferWriter<byte> output)
{
    private const string Namespace = "http://s3.amazonaws.com/doc/2006-03-01/";

    // 0xEF begins the two non-characters U+FFFE and U+FFFF, which XML forbids like the control characters.
    private static readonly SearchValues<byte> Special = SearchValues.Create(
        [.. Enumerable.Range(0, 0x20).Select(value => (byte)value), (byte)'&', (byte)'<', (byte)'>', (byte)'"', 0xEF]);

    private static readonly SearchValues<byte> PlainAscii = SearchValues.Create(
        [.. Enumerable.Range(0, 0x80).Select(value => (byte)value).Where(value => !Special.Contains(value))]);

    /// <summary>The XML declaration that begins every document.</summary>
    public static ReadOnlyMemory<byte> Declaration { get; } =
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"u8.ToArray();

    /// <summary>Writes the declaration and the root element in S3's namespace.</summary>
    public void OpenDocument(string root)
    {
        Markup(Declaration.Span);
        Markup("<"u8);
        AsciiText(root);
        Markup(" xmlns=\""u8);
        AsciiText(Namespace);
        Markup("\">"u8);
    }

    /// <summary>Writes the declaration and a root element without a namespace, as in error documents.</summary>
    public void OpenPlainDocument(string root)
    {
        Markup(Declaration.Span);
        Open(root);
    }

    public void Open(string name) => Tag("<"u8, name);

    /// <summary>
    /// Opens an element with a type attribute, as for grantees: some clients choose their parser by it.
    /// </summary>
    public void OpenTyped(string name, string type)
    {
        Markup("<"u8);
        AsciiText(name);
        Markup(" xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\""u8);
        AsciiText(type);
        Markup("\">"u8);
    }

    public void Close(string name) => Tag("</"u8, name);

    /// <summary>Writes nothing when the value is null.</summary>
    public void Element(string name, string? value)
    {
        if (value is not null)
        {
            Open(name);
            Text(value);
            Close(name);
        }
    }

    /// <summary>Writes text into the open element.</summary>
    public void Content(string value) => Text(value);

    public void Element(string name, bool value) => Element(name, value ? "true" : "false");

    public void Element(string name, long value)
    {
        Open(name);
        Content(value);
        Close(name);
    }

    public void Element(string name, DateTimeOffset value)
    {
        Open(name);
        Content(value);
        Close(name);
    }

    /// <summary>Writes an ETag in quotes.</summary>
    public void ETag(string value)
    {
        Open("ETag");
        Markup("&quot;"u8);
        Text(value);
        Markup("&quot;"u8);
        Close("ETag");
    }

    /// <summary>A key, prefix, delimiter or marker, percent-encoded where the client asked for it.</summary>
    public void Key(string name, ReadOnlySpan<byte> value, bool urlEncoded)
    {
        Open(name);
        KeyContent(value, urlEncoded);
        Close(name);
    }

    internal void KeyContent(ReadOnlySpan<byte> value, bool urlEncoded)
    {
        if (urlEncoded)
        {
            output.Advance(ListEncoding.Encode(value, output.GetSpan(ListEncoding.LengthMaxOf(value))));
        }
        else
        {
            Content(value);
        }
    }

    internal void Content(long value)
    {
        _ = Utf8Formatter.TryFormat(value, output.GetSpan(20), out var written);
        output.Advance(written);
    }

    internal void Content(DateTimeOffset value) =>
        output.Advance(S3Dates.WriteIso(value, output.GetSpan(S3Dates.IsoRoomBytes)));

    internal void Content(ReadOnlySpan<byte> value)
    {
        if (!value.ContainsAnyExcept(PlainAscii))
        {
            Markup(value);
        }
        else if (Utf8.IsValid(value))
        {
            EscapedText(value);
        }
        else
        {
            // Invalid UTF-8 is written with replacement characters; encoding-type=url preserves the bytes.
            Text(Encoding.UTF8.GetString(value));
        }
    }

    /// <summary>Writes the bytes unescaped; never a user's text.</summary>
    internal void Markup(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(output.GetSpan(bytes.Length));
        output.Advance(bytes.Length);
    }

    // XML 1.0 cannot hold most control characters at all; S3 writes them as references, which lenient parsers read, and
    // offers encoding-type=url to the others.
    private static int Escape(ReadOnlySpan<byte> text, out int taken, Span<byte> escaped)
    {
        taken = 1;
        switch (text[0])
        {
            case (byte)'&':
                return Copy("&amp;"u8, escaped);
            case (byte)'<':
                return Copy("&lt;"u8, escaped);
            case (byte)'>':
                return Copy("&gt;"u8, escaped);
            case (byte)'"':
                return Copy("&quot;"u8, escaped);
            case 0xEF when text.StartsWith("\uFFFE"u8) || text.StartsWith("\uFFFF"u8):
                taken = 3;
                return Copy(text[2] == 0xBE ? "&#xFFFE;"u8 : "&#xFFFF;"u8, escaped);
            case 0xEF:
                escaped[0] = 0xEF;
                return 1;
            default:
                var length = Copy("&#x"u8, escaped);
                _ = Utf8Formatter.TryFormat(text[0], escaped[length..], out var digits, new StandardFormat('X'));
                length += digits;
                escaped[length] = (byte)';';
                return length + 1;
        }
    }

    private static int Copy(ReadOnlySpan<byte> source, Span<byte> target)
    {
        source.CopyTo(target);
        return source.Length;
    }

    // Encodes in place: few strings need escaping, and a listing of versions has thousands.
    private void Text(string value)
    {
        var span = output.GetSpan(Encoding.UTF8.GetMaxByteCount(value.Length));
        var text = span[..Encoding.UTF8.GetBytes(value, span)];
        if (text.ContainsAny(Special))
        {
            EscapedText(text.ToArray());
        }
        else
        {
            output.Advance(text.Length);
        }
    }

    private void EscapedText(ReadOnlySpan<byte> value)
    {
        Span<byte> escaped = stackalloc byte[8];
        while (true)
        {
            var special = value.IndexOfAny(Special);
            if (special < 0)
            {
                Markup(value);
                return;
            }

            Markup(value[..special]);
            value = value[special..];
            Markup(escaped[..Escape(value, out var taken, escaped)]);
            value = value[taken..];
        }
    }

    private void Tag(ReadOnlySpan<byte> opening, string name)
    {
        var length = opening.Length + name.Length + 1;
        var span = output.GetSpan(length);
        opening.CopyTo(span);
        _ = Ascii.FromUtf16(name, span[opening.Length..], out _);
        span[length - 1] = (byte)'>';
        output.Advance(length);
    }

    private void AsciiText(string ascii)
    {
        _ = Ascii.FromUtf16(ascii, output.GetSpan(ascii.Length), out var length);
        output.Advance(length);
    }
}
