using System.Security.Cryptography;
using System.Text;

namespace Ambry.S3.Websites;

/// <summary>The names by which browsers and caches know a website's objects. All results are visible ASCII.</summary>
public static class WebsiteUrls
{
    public const string SurrogateKeyHeader = "Surrogate-Key";

    /// <summary>Escapes everything but slashes and the unreserved characters.</summary>
    public static string EscapeKey(string key) =>
        Uri.EscapeDataString(key).Replace("%2F", "/", StringComparison.Ordinal);

    /// <summary>Escapes only what a browser escapes in the path of a link, and the percent sign.</summary>
    public static string EscapeKeyAsBrowser(string key) => Escape(key, "\"#%<>?\\^`{}");

    /// <summary>Makes a part of a URL fit for a header. Browsers would read a backslash as a slash.</summary>
    public static string Escape(string url) => Escape(url, "\"<>\\");

    /// <summary>Prepends the slash. A second one is escaped, because a browser would read a host after it.</summary>
    public static string Rooted(string escaped) => escaped.StartsWith('/') ? $"/%2F{escaped[1..]}" : $"/{escaped}";

    /// <summary>A hash, because keys may be long and contain the separators of the header.</summary>
    public static string SurrogateKeyOf(string bucket, string key) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{bucket}/{key}")), 0, 16);

    private static string Escape(string text, string reserved)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (var value in Encoding.UTF8.GetBytes(text))
        {
            if (value is > 0x20 and < 0x7F && !reserved.Contains((char)value, StringComparison.Ordinal))
            {
                escaped.Append((char)value);
            }
            else
            {
                escaped.Append('%').Append(Convert.ToHexString([value]));
            }
        }

        return escaped.ToString();
    }
}
