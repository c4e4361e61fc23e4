using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;

namespace Ambry.Identity.Ldap;

/// <summary>AssumeRoleWithLDAPIdentity, MinIO's unsigned exchange of a password for a session. Thread safe.</summary>
internal sealed class LdapSessions(LdapDirectory directory, ExternalSessions sessions)
{
    public const string Action = "AssumeRoleWithLDAPIdentity";

    /// <summary>The same for both, so that a stranger learns no names from it.</summary>
    public const string WrongPassword = "The LDAP user name or password is wrong.";

    private const int PasswordLengthMax = 1024;

    public static void Register(QueryActions actions, IamServices iam, SessionKeys keys)
    {
        if (iam.Ldap is { } configured)
        {
            var handler = new LdapSessions(configured, new ExternalSessions(iam, keys));
            actions.Add(QueryService.Sts, Action, handler.AssumeAsync, isSigned: false);
        }
    }

    private async ValueTask<QueryResult?> AssumeAsync(QueryCall call)
    {
        string outcome = "failed";
        try
        {
            ExternalIdentity identity = await AuthenticateAsync(call);
            QueryResult result = await sessions.IssueAsync(call, identity, call.Now, IamRole.SessionSecondsDefault);
            outcome = "accepted";
            return result;
        }
        catch (QueryException refusal) when (refusal.Error != QueryErrors.ServiceUnavailable)
        {
            outcome = refusal.Error == QueryErrors.Throttling ? "limited" : "refused";
            throw;
        }
        finally
        {
            directory.Metrics.CountSignIn(outcome);
        }
    }

    private async Task<ExternalIdentity> AuthenticateAsync(QueryCall call)
    {
        if (call.Parameters.Optional("LDAPUsername", 0, LdapLookup.LoginLengthMax) is not { Length: > 0 } login
            || call.Parameters.Optional("LDAPPassword", 0, PasswordLengthMax) is not { Length: > 0 } password)
        {
            throw new QueryException(QueryErrors.MissingParameter, "Give both LDAPUsername and LDAPPassword.");
        }

        try
        {
            return await directory.AuthenticateAsync(call.Address, call.ClaimedAddress, login, password, call.Aborted)
                ?? throw new QueryException(QueryErrors.InvalidParameterValue, WrongPassword);
        }
        catch (IOException)
        {
            throw new QueryException(
                QueryErrors.ServiceUnavailable, "The LDAP directory is unusable. The server's log has the cause.");
        }
    }
}
