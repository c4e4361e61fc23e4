using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Iam.Storage;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;

namespace Ambry.Identity.Sts;

/// <summary>Starts the sessions of users whom an OIDC provider or a directory has authenticated. Thread safe.</summary>
internal sealed class ExternalSessions(IamServices iam, SessionKeys keys)
{
    private const int LineageBytesMax = 500;

    /// <summary>Reads DurationSeconds and Policy. A longer life than any session's is shortened.</summary>
    /// <param name="statedAt">When the token was issued, or the time before the directory was asked.</param>
    /// <exception cref="QueryException">A parameter is invalid, or the user is disabled or has no policy.</exception>
    public async ValueTask<QueryResult> IssueAsync(
        QueryCall call, ExternalIdentity identity, DateTimeOffset statedAt, int secondsDefault)
    {
        var request = new SessionRequest(call.Parameters, QueryParameters.Of([]), isMinio: true);
        int seconds = Math.Min(
            call.Parameters.Integer("DurationSeconds", SessionRequest.SecondsMin, int.MaxValue) ?? secondsDefault,
            CallerSessions.SecondsMax);
        call.SkipAuthorization();
        SessionIssuer issuer = await SessionIssuer.BeginAsync(call, keys, iam.Audit);

        // Read after the state: a user who is disabled from now on also gets a later revocation.
        string[] sources = [.. identity.Names.Select(WebPersons.SourceOf)];
        ExternalUser? admitted = await WebPersons.IsDisabledAsync(iam.Settings, sources, call.Aborted)
            ? throw WebPersons.Disabled()
            : await AdmitAsync(call, identity, statedAt);
        IamAccount account = Root;
        if (account.FindById<ExternalUser>(admitted?.Id ?? "") is not { } user
            || !account.PolicyIdsOf(identity).Any() || !account.PolicyIdsOf(user.Identity).Any())
        {
            string why = account.ProviderOf(identity) is OpenIdProvider provider && !account.PolicyIdsOf(identity).Any()
                ? " " + PolicyClaims.Explain(provider, identity)
                : "";
            throw new QueryException(
                QueryErrors.InvalidParameterValue, $"No policy of this store applies to {identity.FullName}.{why}");
        }

        Session session = request.Start(SessionKind.External, account, call.Now, seconds) with
        {
            ExternalId = user.Id,
            ExternalRevision = user.Revision,
            Claims = identity.IsLdap ? null : identity.Claims,
        };

        // A session without claims has the user's newest ones. The room is for its lineage and that of a share link.
        if (SessionTokens.Pack(session).Length > SessionTokens.PackedBytesMax - LineageBytesMax)
        {
            session = session with { Claims = null };
        }

        return user.IsDisabled == true || user.AbsentSince is not null
            ? throw WebPersons.Disabled()
            : issuer.Issue(session, account, $"{identity.Subject} of {identity.Issuer}", sources);
    }

    private IamAccount Root => iam.Keys.Iam.FindAccount(iam.Keys.Iam.Root.Id)!;

    /// <summary>A site that is cut off from its primary stores nothing, but admits the users that it knows.</summary>
    private async ValueTask<ExternalUser?> AdmitAsync(QueryCall call, ExternalIdentity stated, DateTimeOffset statedAt)
    {
        try
        {
            return await new ExternalUsers(iam).AdmitAsync(stated, statedAt, call.Aborted);
        }
        catch (IOException) when (Root.Find<ExternalUser>(stated.Key) is { } known
            && known.MayBeEntry(stated.EntryIds) && IamCodec.AreEqual(known, known with { Identity = stated })
            && (!stated.IsLdap || call.Now - known.SignedInAt
                < ExternalUsers.IdleAfter - TimeSpan.FromSeconds(CallerSessions.SecondsMax) - ShareLinks.LifeMax))
        {
            // The directory is asked only about active users, so sessions and links must end before theirs is idle.
            return known;
        }
    }
}
