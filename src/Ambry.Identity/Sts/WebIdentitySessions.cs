using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Sts;

/// <summary>
/// AssumeRoleWithWebIdentity. The request is unsigned, so its token and the trust policy are checked against this
/// gateway's copy of IAM, and it reaches the network only for a provider of the role's account. Thread safe.
/// </summary>
internal sealed class WebIdentitySessions(
    IamDirectory directory, AccessFollower access, IssuerKeys issuers, SessionKeys keys, ILogger logger)
{
    /// <summary>Serves a request whose ARN is absent or names no account of this store; null refuses it.</summary>
    public OpenIdSessions? WithoutRole { get; init; }

    public void Register(QueryActions actions) =>
        actions.Add(QueryService.Sts, "AssumeRoleWithWebIdentity", AssumeAsync, isSigned: false);

    private async ValueTask<QueryResult?> AssumeAsync(QueryCall call)
    {
        if (WithoutRole is { } configured && !RoleRequest.NamesAccount(call, directory))
        {
            return await configured.AssumeAsync(call, "WebIdentityToken");
        }

        var wanted = new RoleRequest(call);
        var token = WebToken.Parse(call.Parameters.Required("WebIdentityToken", 4, WebToken.LengthMax));
        await access.RequireAsync(call.Aborted);
        await access.RequireAccountAsync(wanted.FindAccount(directory)?.Owner.Id, call.Aborted);
        (IamAccount account, OidcProvider provider) = FindProvider(wanted, token);
        var published = await issuers.FindAsync(account.Owner.Id, token.Issuer, token.KeyId, call.Aborted);
        string clientId = await token.VerifyAsync(published, provider.ClientIds, call.Now);
        var request = new SessionRequest(call.Parameters, WebClaims.TagParameters(token.Claims));
        Dictionary<string, string[]> claims = WebClaims.Flatten(token.Claims, clientId);
        call.UserClaims?.TryAddTo(claims, token.Subject, clientId);
        var who = new Principal(PrincipalKind.WebIdentity, "", token.Subject)
        {
            Arn = account.ArnOf(provider),
            Keys = ConditionValues.Empty.WithClaims(provider.Name, claims),
        };
        IamRole role = wanted.Authorize(
            who, account, request.Keys, request.HasTags ? [call.Action, "sts:TagSession"] : [call.Action]);
        Session session = wanted.Start(request, account, role, earlier: null) with
        {
            ProviderArn = who.Arn,
            ProviderId = provider.Id,
            Claims = claims,
        };
        SessionIssuer issuer = await SessionIssuer.BeginAsync(call, keys, logger);

        // Read after the state: a person who is disabled from now on also gets a later revocation.
        if (await WebPersons.IsDisabledAsync(keys.Settings(), WebPersons.SourcesOf(session), call.Aborted))
        {
            throw WebPersons.Disabled();
        }

        QueryResult result = issuer.Issue(session, account, $"{token.Subject} of {provider.Url}");
        result.Add("SubjectFromWebIdentityToken", token.Subject);
        result.Add("Provider", who.Arn);
        result.Add("Audience", clientId);
        return result;
    }

    /// <summary>The issuer must equal the provider's URL in every character, a trailing slash included.</summary>
    private (IamAccount Account, OidcProvider Provider) FindProvider(RoleRequest wanted, WebToken token) =>
        wanted.FindAccount(directory) is { } account
        && account.Find<OidcProvider>(OidcProvider.NameOf(token.Issuer)) is { } provider && provider.Url == token.Issuer
            ? (account, provider)
            : throw WebToken.Invalid($"No OpenIDConnect provider found in your account for {token.Issuer}");
}
