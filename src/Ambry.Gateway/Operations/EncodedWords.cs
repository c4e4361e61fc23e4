using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Ambry.S3.Requests;

namespace Ambry.Gateway.Operations;

/// <summary>Decodes the encoded words (RFC 2047) in a value of user metadata, as AWS does before storing it.</summary>
internal static partial class EncodedWords
{
    /// <summary>
    /// Returns the value as it is if a word is malformed or has another charset than UTF-8, ISO-8859-1 and US-ASCII,
    /// or if a response header could not carry the decoded text.
    /// </summary>
    public static string Decode(string value)
    {
        if (!value.Contains("=?", StringComparison.Ordinal))
        {
            return value;
        }

        var text = new StringBuilder();
        var end = 0;
        foreach (Match word in Word().Matches(value))
        {
            if (DecodeWord(word) is not { } decoded)
            {
                return value;
            }

            // White space between two words only separates them.
            var gap = value.AsSpan(end, word.Index - end);
            text.Append(end > 0 && gap.IsWhiteSpace() ? [] : gap).Append(decoded);
            end = word.Index + word.Length;
        }

        var result = text.Append(value.AsSpan(end)).ToString();
        return HeaderValues.IsSendable(result) && result == result.Trim(' ', '\t') ? result : value;
    }

    private static string? DecodeWord(Match word)
    {
        var payload = word.Groups["payload"].Value;
        var bytes = word.Groups["encoding"].Value is "B" or "b" ? FromBase64(payload) : FromQuoted(payload);
        return bytes is null ? null : word.Groups["charset"].Value.ToUpperInvariant() switch
        {
            "UTF-8" when Utf8.IsValid(bytes) => Encoding.UTF8.GetString(bytes),
            "US-ASCII" when Ascii.IsValid(bytes) => Encoding.ASCII.GetString(bytes),
            "ISO-8859-1" => Encoding.Latin1.GetString(bytes),
            _ => null,
        };
    }

    private static byte[]? FromBase64(string payload)
    {
        var bytes = new byte[payload.Length];
        return Convert.TryFromBase64String(Base64Text.ClearUnusedBits(payload), bytes, out var length)
            ? bytes[..length]
            : null;
    }

    private static byte[]? FromQuoted(string payload)
    {
        var bytes = new List<byte>(payload.Length);
        for (var at = 0; at < payload.Length; at++)
        {
            if (payload[at] != '=')
            {
                bytes.Add((byte)(payload[at] == '_' ? ' ' : payload[at]));
            }
            else if (at + 2 < payload.Length && byte.TryParse(
                payload.AsSpan(at + 1, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var octet))
            {
                bytes.Add(octet);
                at += 2;
            }
            else
            {
                return null;
            }
        }

        return [.. bytes];
    }

    // The payload is printable ASCII without a question mark.
    [GeneratedRegex(@"=\?(?<charset>[A-Za-z0-9-]+)\?(?<encoding>[BbQq])\?(?<payload>[!->@-~]+)\?=")]
    private static partial Regex Word();
}
