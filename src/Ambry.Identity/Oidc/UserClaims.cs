using System.Text.Json;

namespace Ambry.Identity.Oidc;

/// <summary>
/// A provider's UserInfo response. The console attaches it to its call of STS as a feature of the request, which no
/// client can do. Immutable.
/// </summary>
internal sealed record UserClaims(JsonElement Document)
{
    /// <summary>Longer texts, such as a picture, would fill the session token.</summary>
    private const int TextLengthMax = 1024;

    /// <summary>Adds the claims that a token lacks, if both have one subject (OpenID Connect Core, 5.3.2).</summary>
    public bool TryAddTo(Dictionary<string, string[]> claims, string subject, string clientId)
    {
        if ($"{WebClaims.Member(Document, "sub")}" != subject)
        {
            return false;
        }

        foreach (var (name, values) in WebClaims.Flatten(Document, clientId))
        {
            if (values.All(text => text.Length <= TextLengthMax))
            {
                claims.TryAdd(name, values);
            }
        }

        return true;
    }
}
