using System.Text.Json;
using System.Text.Json.Nodes;

namespace Ambry.Identity.Oidc;

/// <summary>
/// A provider's UserInfo response. The console attaches it to its call of STS as a feature of the request, which no
/// client can do. Immutable.
/// </summary>
internal sealed record UserClaims(JsonObject Document)
{
    /// <summary>Longer texts, such as a picture, would fill the session token.</summary>
    private const int TextLengthMax = 1024;

    /// <summary>Adds the claims that a token lacks, if both have one subject (OpenID Connect Core, 5.3.2).</summary>
    public void AddTo(Dictionary<string, string[]> claims, string subject, string clientId)
    {
        if ($"{Document["sub"]}" != subject)
        {
            return;
        }

        foreach (var (name, values) in WebClaims.Flatten(JsonElement.Parse(Document.ToJsonString()), clientId))
        {
            _ = values.All(text => text.Length <= TextLengthMax) && claims.TryAdd(name, values);
        }
    }
}
