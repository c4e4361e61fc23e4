using Ambry.Identity.External;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Oidc;

/// <summary>Turns the tokens of one configured provider into identities. Thread safe.</summary>
/// <param name="documents">Confined to that provider.</param>
internal sealed class ConfiguredIssuer(
    OpenIdProvider settings, IssuerDocuments documents, TimeProvider time, ILogger logger)
{
    /// <summary>Some of its tokens name the issuer without a scheme.</summary>
    private const string Google = "accounts.google.com";

    /// <summary>These differ at every sign-in, and would make each one a write.</summary>
    private static readonly string[] OfOneSignIn =
        ["auth_time", "sid", "session_state", "rat", "aio", "rh", "uti", "origin_jti", "event_id", "rt_hash"];

    private static readonly string[] LoginClaims = ["preferred_username", "email", "upn", "sub"];

    private readonly IssuerKeys _keys = new(documents, time, logger);

    public OpenIdProvider Settings => settings;

    private string Url => settings.ConfigUrl.GetLeftPart(UriPartial.Path);

    /// <summary>Warns if the provider is unusable. It bypasses the cache, whose pause would delay sign-ins.</summary>
    public async Task ProbeAsync()
    {
        try
        {
            await documents.FetchKeysAsync(Url);
        }
        catch (IOException fault)
        {
            Log.IssuerUnavailable(logger, Url, fault.Message);
        }
    }

    /// <exception cref="QueryException">The token is invalid, or the provider is unavailable.</exception>
    public async ValueTask<ExternalIdentity> IdentifyAsync(WebToken token, QueryCall call)
    {
        await token.VerifyAsync(
            await _keys.FindAsync(account: "", Url, token.KeyId, call.Aborted), [settings.ClientId], call.Now);

        // The tenants of a large provider share its keys.
        Discovery discovery = documents.Latest!;
        if (token.Issuer != discovery.Issuer && token.Issuer != settings.Issuer
            && (token.Issuer, discovery.Issuer) != (Google, $"https://{Google}"))
        {
            throw WebToken.Invalid($"The token's issuer is {token.Issuer}, but the provider's is {discovery.Issuer}.");
        }

        Dictionary<string, string[]> claims = WebClaims.Flatten(token.Claims, settings.ClientId);
        UserClaims? user = settings.ReadsUserInfo ? await FindClaimsAsync(discovery, call) : null;
        if (settings.ReadsUserInfo && user?.TryAddTo(claims, token.Subject, settings.ClientId) != true)
        {
            throw WebToken.Invalid("The provider has no UserInfo of the token's subject for this access token.");
        }

        return ToIdentity(settings, settings.Issuer ?? discovery.Issuer, token.Subject, claims) with
        {
            PolicyClaim = settings.RolePolicies is []
                ? PolicyClaims.StateOf(settings.Claim, token.Claims, user?.Document ?? default)
                : ClaimState.Stated,
        };
    }

    /// <param name="claims">Verified and flattened.</param>
    public static ExternalIdentity ToIdentity(
        OpenIdProvider settings, string issuer, string subject, Dictionary<string, string[]> claims)
    {
        // With case, unlike condition keys: a claim "Policy" that users can set must name no policy.
        var exact = new SortedDictionary<string, string[]>(claims, StringComparer.Ordinal);
        Array.ForEach(OfOneSignIn, name => exact.Remove(name));

        // Authentik sends the image itself.
        if (ValuesOf("picture") is [var picture] && picture.StartsWith("data:", StringComparison.Ordinal))
        {
            exact.Remove("picture");
        }

        IEnumerable<string> policies = ValuesOf(settings.Claim).SelectMany(
            text => text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));
        return new ExternalIdentity
        {
            Provider = settings.Id,
            Issuer = issuer,
            Subject = subject,
            Login = LoginClaims.SelectMany(ValuesOf).First(name => name.Length > 0),
            PolicyNames = settings.RolePolicies is [] ? [.. policies.Distinct().Order(StringComparer.Ordinal)] : [],
            Claims = exact,
        };

        string[] ValuesOf(string claim) => exact.GetValueOrDefault(claim) ?? [];
    }

    /// <summary>A failure refuses the sign-in, because the missing claims may name a policy with a Deny.</summary>
    private async Task<UserClaims?> FindClaimsAsync(Discovery discovery, QueryCall call)
    {
        string accessToken = call.Parameters.Required("WebIdentityAccessToken", 1, WebToken.ConfiguredLengthMax);
        try
        {
            return await documents.FindClaimsAsync(discovery, accessToken.Trim(), call.Aborted);
        }
        catch (IOException fault)
        {
            Log.UserInfoUnavailable(logger, Url, fault.Message);
            throw new QueryException(
                QueryErrors.IdpCommunicationError, "The provider's UserInfo failed; the gateway's log has the cause.");
        }
    }
}
