using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Sts;

/// <summary>GetSessionToken and GetFederationToken: sessions with at most the caller's rights. Thread safe.</summary>
internal sealed class CallerSessions(IamStore store, SessionKeys keys, ILogger logger)
{
    public const int SecondsMax = 36 * 3600;

    private const int SecondsDefault = 12 * 3600;

    /// <summary>AWS shortens the sessions of an account's own key to this, without an error.</summary>
    private const int AccountSecondsMax = 3600;

    public void Register(QueryActions actions)
    {
        actions.Add(QueryService.Sts, "GetSessionToken", GetSessionTokenAsync);
        actions.Add(QueryService.Sts, "GetFederationToken", GetFederationTokenAsync);
    }

    /// <summary>As at AWS, no policy can deny it: the caller gains no right.</summary>
    private async ValueTask<QueryResult?> GetSessionTokenAsync(QueryCall call)
    {
        RequireLongLivedKey(call, "GetSessionToken");
        SessionRequest.RefuseMfa(call.Parameters);
        call.SkipAuthorization();
        var session = Session.Start(SessionKind.Caller, call.Caller.Account, call.Now, ReadSeconds(call));
        IamAccount account = await store.ReadAsync(call.Caller.Account, call.Aborted);
        return (await SessionIssuer.BeginAsync(call, keys, logger)).Issue(session, account, call.Credential!.LogName);
    }

    private async ValueTask<QueryResult?> GetFederationTokenAsync(QueryCall call)
    {
        RequireLongLivedKey(call, "GetFederationToken");
        string name = call.Parameters.Required("Name", 2, 32, QueryPatterns.Name);
        var request = new SessionRequest(call.Parameters, call.Parameters);
        int seconds = ReadSeconds(call);
        string arn = SessionPrincipals.FederatedArn(call.Caller, name);
        call.Authorize(arn, request.Keys);
        if (request.HasTags)
        {
            call.Authorize(arn, request.Keys, "sts:TagSession");
        }

        IamAccount account = await store.ReadAsync(call.Caller.Account, call.Aborted);
        Session session = request.Start(SessionKind.Federation, account, call.Now, seconds) with { Name = name };
        return (await SessionIssuer.BeginAsync(call, keys, logger)).Issue(session, account, call.Credential!.LogName);
    }

    /// <summary>
    /// AssumeRole as MinIO has it: the caller's own rights, narrowed by the session policies. Only an explicit Deny
    /// forbids it, and a longer life is shortened without an error.
    /// </summary>
    public async ValueTask<QueryResult?> AssumeNoRoleAsync(QueryCall call)
    {
        RequireLongLivedKey(call, "AssumeRole without a role");
        SessionRequest.RefuseMfa(call.Parameters);

        // Tags are left out, because a policy may grant rights by them.
        var request = new SessionRequest(call.Parameters, QueryParameters.Of([]));
        int seconds = call.Parameters.Integer("DurationSeconds", SessionRequest.SecondsMin, int.MaxValue)
            ?? IamRole.SessionSecondsDefault;
        call.RefuseIfDenied();
        IamAccount account = await store.ReadAsync(call.Caller.Account, call.Aborted);
        Session session = request.Start(SessionKind.Caller, account, call.Now, Math.Min(seconds, SecondsMax));
        return (await SessionIssuer.BeginAsync(call, keys, logger)).Issue(session, account, call.Credential!.LogName);
    }

    private static void RequireLongLivedKey(QueryCall call, string action)
    {
        if (call.Caller.IssuedAt is not null)
        {
            throw new QueryException(QueryErrors.AccessDenied, $"Cannot call {action} with session credentials");
        }
    }

    private static int ReadSeconds(QueryCall call) => Math.Min(
        call.Parameters.Integer("DurationSeconds", SessionRequest.SecondsMin, SecondsMax) ?? SecondsDefault,
        call.Caller.Kind == PrincipalKind.Account ? AccountSecondsMax : SecondsMax);
}
