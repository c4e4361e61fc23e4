using System.Text.Json;

namespace Ambry.Identity.Oidc;

/// <summary>A provider's discovery document. An absent text is empty. Immutable.</summary>
internal sealed class Discovery(JsonElement document)
{
    public string Issuer => this["issuer"];

    public string this[string name] => List(name) is [var only] ? only : "";

    public string[] List(string name) => WebClaims.TextsOf(WebClaims.Member(document, name));
}
