using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Ambry.Sites.Wire;

namespace Ambry.Sites.Group;

/// <summary>All that a new site needs to find the primary, to trust it, and to be let in once. Immutable.</summary>
internal sealed record Invitation(string Name, string Secret, string Fingerprint, IReadOnlyList<string> Addresses)
{
    private const string Prefix = "ambry-site-";

    /// <summary>Ignores the white space and the quotes that a copy from a terminal or a file may add.</summary>
    public static Invitation Parse(string text)
    {
        string bare = string.Concat(text.Where(one => !char.IsWhiteSpace(one) && one is not ('\uFEFF' or '"' or '\'')));
        try
        {
            return bare.StartsWith(Prefix, StringComparison.Ordinal)
                && SiteJson.Read(Base64Url.DecodeFromChars(bare.AsSpan(Prefix.Length)), SiteJson.Default.Invitation)
                    is { Addresses.Count: > 0 } invitation
                ? invitation
                : throw new FormatException();
        }
        catch (Exception fault) when (fault is FormatException or IOException)
        {
            throw new SiteRefusedException(
                $"this is not a whole invitation: 'ambryctl site add' prints one, which begins with {Prefix}");
        }
    }

    public static byte[] HashOf(string secret) => SHA256.HashData(Encoding.UTF8.GetBytes(secret));

    public string Format() => Prefix + Base64Url.EncodeToString(SiteJson.Write(this, SiteJson.Default.Invitation));

    public override string ToString() => Name;
}

/// <summary>The primary's record of an invitation.</summary>
/// <param name="UsedBy">The fingerprint of the site that took it, which may repeat its call.</param>
internal sealed record OpenInvitation(byte[] SecretHash, DateTimeOffset Expires, string? UsedBy = null)
{
    public const string Prefix = "site/invitation/";

    public static string SettingOf(string name) => Prefix + name;
}
