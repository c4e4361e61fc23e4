using Ambry.Identity.External;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;

namespace Ambry.Identity.Sts;

/// <summary>Exchanges the tokens of configured providers without an IAM role, as MinIO does. Thread safe.</summary>
internal sealed class OpenIdSessions(IReadOnlyList<ConfiguredIssuer> issuers, ExternalSessions sessions)
{
    /// <summary>MinIO's name of the same call for programs.</summary>
    public void Register(QueryActions actions) => actions.Add(
        QueryService.Sts, "AssumeRoleWithClientGrants", call => AssumeAsync(call, "Token"), isSigned: false);

    /// <summary>Without DurationSeconds, the session ends with the token.</summary>
    /// <param name="parameter">The name of the token's parameter.</param>
    public async ValueTask<QueryResult?> AssumeAsync(QueryCall call, string parameter)
    {
        var token = WebToken.Parse(call.Parameters.Required(parameter, 4, WebToken.ConfiguredLengthMax));
        ConfiguredIssuer issuer = Choose(call.Parameters["RoleArn"], token);
        ExternalIdentity identity = await issuer.IdentifyAsync(token, call);
        long now = call.Now.ToUnixTimeSeconds();
        QueryResult result = await sessions.IssueAsync(
            call,
            identity,
            DateTimeOffset.FromUnixTimeSeconds((long)Math.Max(token.TimeOf("iat") ?? now, 0)),
            (int)Math.Clamp(token.TimeOf("exp")!.Value - now, WebToken.Leeway.TotalSeconds, int.MaxValue));
        result.Add($"SubjectFrom{parameter}", token.Subject);
        result.Add("Provider", token.Issuer);
        result.Add("Audience", issuer.Settings.ClientId);
        return result;
    }

    /// <summary>A role policy needs its ARN. Any other ARN counts as none, because AWS's SDKs insist on one.</summary>
    private ConfiguredIssuer Choose(string? arn, WebToken token) =>
        issuers.FirstOrDefault(issuer => issuer.Settings.HasRole(arn))
        ?? token.Clients.SelectMany(client => issuers.Where(issuer => issuer.Settings.ClientId == client))
            .FirstOrDefault(issuer => issuer.Settings.RolePolicies is [])
        ?? throw WebToken.Invalid("Incorrect token audience, or the RoleArn of the provider's role policy is missing.");
}
