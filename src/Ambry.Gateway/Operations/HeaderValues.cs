using System.Buffers;
using System.Text;

namespace Ambry.Gateway.Operations;

/// <summary>Validates and encodes response header values.</summary>
internal static class HeaderValues
{
    private static readonly SearchValues<char> Forbidden = SearchValues.Create(
        [.. Enumerable.Range(0, 0x20).Select(value => (char)value).Where(value => value != '\t'), '\x7F']);

    public static bool IsSendable(string value) => !value.AsSpan().ContainsAny(Forbidden);

    /// <summary>Encodes a non-ASCII value as one RFC 2047 encoded word, as AWS does for metadata.</summary>
    public static string ToMailSafe(string value) => Ascii.IsValid(value)
        ? value
        : $"=?UTF-8?B?{Convert.ToBase64String(Encoding.UTF8.GetBytes(value))}?=";
}
