namespace Ambry.S3.Requests;

/// <summary>Base64 as people and other programs write it. Stateless.</summary>
public static class Base64Text
{
    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    /// <summary>
    /// The last letter before the padding has bits that belong to no byte, and a key that somebody typed has some of
    /// them set. MinIO ignores them, but <see cref="Convert"/> refuses them. Any other fault stays in the text.
    /// </summary>
    public static string ClearUnusedBits(string text)
    {
        int last = text.AsSpan().LastIndexOfAnyExcept("= \t\r\n");
        int letter = last < 0 ? -1 : Alphabet.IndexOf(text[last], StringComparison.Ordinal);
        int unused = text.AsSpan(last + 1).Count('=') switch { 1 => 0b11, 2 => 0b1111, _ => 0 };
        return letter < 0 || (letter & unused) == 0
            ? text
            : $"{text.AsSpan(0, last)}{Alphabet[letter & ~unused]}{text.AsSpan(last + 1)}";
    }
}
