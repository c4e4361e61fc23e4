using Ambry.Access;
using Ambry.Configuration;
using Ambry.Identity.Ldap;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Endpoints;

/// <summary>
/// Shows this gateway's settings for LDAP and OIDC, and tests them. Each field is named here, so that no secret
/// arrives with a new setting. A test takes no address from its caller. Thread safe.
/// </summary>
internal sealed class SignOnEndpoints(ServerOptions options, IReadOnlyList<OidcClient> providers)
{
    private static readonly OperatorAction Read = new("ambry:GetSignOnSettings", OperatorRight.Read);
    private static readonly OperatorAction Test = new("ambry:TestSignOnSettings", OperatorRight.Operate);

    public static bool MayRead(ConsoleCall call) => Allows(call, Read);

    public Task DescribeAsync(ConsoleCall call)
    {
        Require(call, Read);
        return call.AnswerAsync(new
        {
            MayTest = Allows(call, Test),
            Ldap = options.Identity.Providers.OfType<LdapOptions>().Select(Describe).FirstOrDefault(),
            Oidc = providers.Select(client => Describe(call, client)),
        });
    }

    /// <summary>Tests the provider that the query names, or without one the directory.</summary>
    public async Task TestAsync(ConsoleCall call)
    {
        Require(call, Test);
        string? id = call.Http.Request.Query["provider"];
        string? fault = null;
        try
        {
            if (id is null)
            {
                await (call.Backend.Services.Ldap ?? throw Absent()).AskAsync(lookup => lookup.Probe(), call.Aborted);
            }
            else
            {
                OidcClient client = providers.FirstOrDefault(one => one.Id == id) ?? throw Absent();
                await client.ProbeAsync(client.CallbackOf(options.Console.Url, call), call.Aborted);
            }
        }
        catch (IOException failure)
        {
            fault = failure.Message;
        }

        await call.AnswerAsync(new { Fault = fault });
    }

    private static ConsoleException Absent() => new(StatusCodes.Status404NotFound, "No such provider is configured.");

    private static bool Allows(ConsoleCall call, OperatorAction action) =>
        OperatorRules.Allows(call.Caller, action, call.Keys, call.State)
        || MinioEquivalents.AllowOperation(call.Caller, "sign-on", action, call.Keys, call.State);

    private static void Require(ConsoleCall call, OperatorAction action)
    {
        if (!Allows(call, action))
        {
            throw new ConsoleException(
                StatusCodes.Status403Forbidden, $"{call.Caller.Arn ?? call.Caller.Name} may not do {action.Name}.");
        }
    }

    private static object Describe(LdapOptions ldap) => new
    {
        ldap.Servers,
        ldap.UsesSrv,
        Transport = ldap.Transport.ToString(),
        ldap.SkipsVerification,
        ldap.BindDn,
        HasPassword = (ldap.BindPasswordFile ?? ldap.BindPassword) is { Length: > 0 },
        ldap.UserBases,
        ldap.UserFilter,
        ldap.GroupBases,
        ldap.GroupFilter,
        CheckSeconds = ldap.CheckInterval.TotalSeconds,
        ldap.Fault,
    };

    private object Describe(ConsoleCall call, OidcClient client) => new
    {
        client.Id,
        client.Name,
        Url = client.Settings.Issuer.Split('?')[0],
        client.Settings.ClientId,
        HasSecret = client.Settings.ClientSecret is not null,
        RedirectUri = client.CallbackOf(options.Console.Url, call),
        Scopes = client.Configured?.Scopes ?? client.Settings.Scope.Split(' '),
        client.Settings.Roles,
        client.Configured?.Claim,
        client.Configured?.RolePolicies,
        client.Configured?.ReadsUserInfo,
        KeySeconds = client.Configured?.KeyLife?.TotalSeconds,
    };
}
