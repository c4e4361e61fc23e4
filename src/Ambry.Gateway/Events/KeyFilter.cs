using System.Net;
using System.Text;
using Ambry.Access.Policies;

namespace Ambry.Gateway.Events;

/// <summary>
/// The prefix and the suffix of a notification. They match as written, and also as the form's maker reads them: AWS
/// decodes them like a form's field, and at MinIO * and ? are wildcards. Immutable.
/// </summary>
internal sealed class KeyFilter
{
    private readonly (byte[] Written, byte[] Decoded) _prefix;
    private readonly (byte[] Written, byte[] Decoded) _suffix;
    private readonly Wildcard? _pattern;

    public KeyFilter(string prefix, string suffix, bool isMinio)
    {
        (_prefix, _suffix) = (Read(prefix, isMinio), Read(suffix, isMinio));
        _pattern = isMinio && Wildcard.IsIn(prefix + suffix) ? new Wildcard($"{prefix}*{suffix}") : null;
    }

    public bool Matches(ReadOnlySpan<byte> key) =>
        ((key.StartsWith(_prefix.Written) || key.StartsWith(_prefix.Decoded))
            && (key.EndsWith(_suffix.Written) || key.EndsWith(_suffix.Decoded)))
        || _pattern?.Matches(Encoding.UTF8.GetString(key)) == true;

    private static (byte[], byte[]) Read(string text, bool isMinio)
    {
        byte[] written = Encoding.UTF8.GetBytes(text);
        return (written, isMinio ? written : WebUtility.UrlDecodeToBytes(written, 0, written.Length));
    }
}
