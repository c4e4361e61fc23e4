using System.Collections.Frozen;
using System.Security.Cryptography.X509Certificates;

namespace Ambry.Network;

/// <summary>
/// A deny list of otherwise valid certificates, by serial number. It can be replaced at run time; open connections with
/// a listed certificate are then closed. Thread safe.
/// </summary>
public sealed class RefusedCertificates
{
    private volatile FrozenSet<string> _serials = FrozenSet<string>.Empty;

    /// <summary>Changes with the list.</summary>
    internal object Edition => _serials;

    /// <summary>
    /// Replaces the list. The text has one hexadecimal serial number per line, as `openssl x509 -serial` prints it.
    /// Colons, the prefix, empty lines and lines that begin with # are ignored.
    /// </summary>
    /// <returns>The first invalid line, in which case the list is unchanged; otherwise null.</returns>
    public string? Replace(string text)
    {
        var serials = new HashSet<string>(StringComparer.Ordinal);
        foreach (string line in text.Split('\n').Select(line => line.Trim()))
        {
            if (line is "" or ['#', ..])
            {
                continue;
            }

            string digits = line[(line.IndexOf('=') + 1)..].Replace(":", "", StringComparison.Ordinal);
            if (digits.Length == 0 || !digits.All(char.IsAsciiHexDigit))
            {
                return line;
            }

            serials.Add(Plain(digits));
        }

        _serials = serials.ToFrozenSet(StringComparer.Ordinal);
        return null;
    }

    internal bool Has(X509Certificate? certificate) =>
        certificate is not null && _serials.Contains(Plain(certificate.GetSerialNumberString()));

    /// <summary>Tools differ in leading zeros and in case.</summary>
    private static string Plain(string digits) => digits.TrimStart('0').ToUpperInvariant();
}
