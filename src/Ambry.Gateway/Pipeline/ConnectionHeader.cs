using System.Text;
using Microsoft.Extensions.Primitives;

namespace Ambry.Gateway.Pipeline;

/// <summary>
/// Keeps the Connection header as the client sent and perhaps signed it. Kestrel replaces "Keep-Alive" or "TE, close"
/// with the one token that it acts on, and only the header's decoder sees the original. The decoder runs in the
/// execution context of the request, which Kestrel resets before the next one. Thread safe.
/// </summary>
internal static class ConnectionHeader
{
    // Clients send one line or two. The limit bounds the copying that a request with hundreds causes.
    private const int LinesMax = 8;

    private static readonly AsyncLocal<string[]?> Lines = new();

    /// <summary>Decodes Latin-1 and records each line.</summary>
    public static Encoding Encoding { get; } = new RecordingEncoding();

    public static bool HasName(string name) => name.Equals("Connection", StringComparison.OrdinalIgnoreCase);

    /// <param name="parsed">Kestrel's value. It is the original if Kestrel reused the last request's string.</param>
    public static StringValues AsSent(StringValues parsed) =>
        Lines.Value is { } lines && lines.Length >= parsed.Count ? new StringValues(lines) : parsed;

    private sealed class RecordingEncoding : Encoding
    {
        public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
        {
            var earlier = Lines.Value ?? [];
            if (earlier.Length < LinesMax)
            {
                Lines.Value = [.. earlier, Latin1.GetString(bytes, byteIndex, byteCount)];
            }

            return Latin1.GetChars(bytes, byteIndex, byteCount, chars, charIndex);
        }

        public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
            Latin1.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

        public override int GetCharCount(byte[] bytes, int index, int count) => count;

        public override int GetByteCount(char[] chars, int index, int count) => count;

        public override int GetMaxCharCount(int byteCount) => byteCount;

        public override int GetMaxByteCount(int charCount) => charCount;
    }
}
