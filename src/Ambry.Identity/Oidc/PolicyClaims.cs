using System.Text.Json;
using Ambry.Identity.External;

namespace Ambry.Identity.Oidc;

/// <summary>Decides what a token says about its user's policies, and words a refusal; see ADR 0164. Pure.</summary>
internal static class PolicyClaims
{
    private const int NamedMax = 20;
    private const int NameLengthMax = 128;

    /// <summary>The claims that name a token's type or its scopes at Keycloak, Cognito, Entra and Okta.</summary>
    private static readonly string[] OfShape = ["typ", "token_use", "scope", "scp"];

    /// <summary>An ID token names no scopes. These claims show "profile" and "email".</summary>
    private static readonly string[][] OfScopes = [["name", "preferred_username"], ["email"]];

    /// <param name="documents">The token's payload, and UserInfo if it counts.</param>
    public static ClaimState StateOf(string claim, params JsonElement[] documents) =>
        documents.Any(one => Has(one, claim)) ? ClaimState.Stated
        : documents.Any(one => Has(one, $"_claim_names.{claim}") || (claim == "groups" && Has(one, "hasgroups")))
            ? ClaimState.Overage
        : ClaimState.Absent;

    /// <summary>
    /// Whether a token leaves the user's policies unknown. Some providers omit an empty list, so an absent claim is an
    /// empty one in a token like the one that had it.
    /// </summary>
    public static bool IsSilent(ExternalIdentity stated, ExternalIdentity known) =>
        stated.PolicyClaim == ClaimState.Overage
        || (stated.PolicyClaim == ClaimState.Absent && !ShapeOf(stated).SetEquals(ShapeOf(known)));

    /// <summary>Says why a token gives no policy. It names only the holder's own claims.</summary>
    public static string Explain(OpenIdProvider provider, ExternalIdentity stated) => stated switch
    {
        _ when provider.RolePolicies is not [] => "One of the provider's role policies does not exist.",
        { PolicyClaim: ClaimState.Overage } =>
            $"The provider has left the claim {provider.Claim} out of the token, as Entra ID does for more than 200 "
            + "groups. Let it send only the groups that are assigned to the application.",
        { PolicyClaim: ClaimState.Absent } =>
            $"The token has no claim {provider.Claim}. It has {Join(stated.Claims.Keys.Except(["oaud"]))}.",
        { PolicyNames: [] } => $"The claim {provider.Claim} is empty.",
        _ => $"The claim {provider.Claim} has {Join(stated.PolicyNames)}, and no policy has such a name."
            + (stated.PolicyNames.Any(name => name.StartsWith('/'))
                ? " At Keycloak, turn the mapper's \"Full group path\" off."
                : ""),
    };

    private static bool Has(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.EnumerateObject().Any(one => one.Name == name
            || (name.StartsWith(one.Name + '.', StringComparison.Ordinal)
                && Has(one.Value, name[(one.Name.Length + 1)..])));

    private static HashSet<string> ShapeOf(ExternalIdentity identity) =>
    [
        .. from claim in OfShape
           from text in identity.Claims.GetValueOrDefault(claim) ?? []
           from word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           select $"{claim} {word}",
        .. OfScopes.Where(claims => claims.Any(identity.Claims.ContainsKey)).Select(claims => claims[0]),
    ];

    private static string Join(IEnumerable<string> texts)
    {
        string[] all = [.. texts];
        IEnumerable<string> named = all.Take(NamedMax)
            .Select(text => $"'{string.Concat(text.Take(NameLengthMax).Select(c => char.IsControl(c) ? '_' : c))}'");
        return string.Join(", ", named) + (all.Length > NamedMax ? $" and {all.Length - NamedMax} more" : "");
    }
}

internal enum ClaimState
{
    /// <summary>The token has the claim, which may be empty, or the provider needs none.</summary>
    Stated,

    Absent,

    /// <summary>The token says that the claim was too long for it.</summary>
    Overage,
}
