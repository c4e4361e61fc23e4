using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Sts;
using Microsoft.AspNetCore.Http;

namespace Ambry.Admin;

/// <summary>POST /sessions/revoke?of=NAME and POST /sessions/revoke-all end sessions before they expire.</summary>
internal static class SessionRoutes
{
    /// <param name="services">Returns null while this process serves no S3 requests.</param>
    public static IEnumerable<AdminRoute> Create(Func<IamServices?> services)
    {
        yield return new AdminRoute("POST", "/sessions/revoke", call => AnswerAsync(call, services(), RevokeAsync));
        yield return new AdminRoute(
            "POST", "/sessions/revoke-all", call => AnswerAsync(call, services(), RevokeAllAsync));
    }

    private static async Task AnswerAsync(AdminCall call, IamServices? iam, Func<AdminCall, IamServices, Task> answer)
    {
        try
        {
            await (iam is null
                ? call.NotFoundAsync("this process is starting, or is not an S3 gateway")
                : answer(call, iam));
        }
        catch (IOException fault)
        {
            await call.LineAsync(StatusCodes.Status503ServiceUnavailable, fault.Message);
        }
    }

    private static async Task RevokeAllAsync(AdminCall call, IamServices iam)
    {
        await new SessionStore(iam.Settings, iam.Seal).RevokeAllAsync(call.Token);
        await call.LineAsync(StatusCodes.Status200OK, "all sessions are revoked");
    }

    private static async Task RevokeAsync(AdminCall call, IamServices iam)
    {
        string name = call.Context.Request.Query["of"].ToString();

        // An imported access key may have an account's name. Both are then revoked.
        string?[] sources =
        [
            await IsKeyAsync(name, iam, call.Token) ? name : null,
            SessionArn.TryParse(name) is null ? iam.Keys.Iam.FindPrincipal(name)?.UniqueId : null,
        ];
        if (sources is [null, null])
        {
            await call.NotFoundAsync($"there is no account, user, role or access key '{name}'");
            return;
        }

        call.Note = name;
        foreach (string source in sources.OfType<string>())
        {
            await new SessionStore(iam.Settings, iam.Seal).RevokeAsync(source, iam.Time.GetUtcNow(), call.Token);
        }

        await call.LineAsync(StatusCodes.Status200OK, $"the sessions of {name} are revoked");
    }

    /// <summary>Sessions are not stored, so any name in the form of their keys counts. Disabled keys do too.</summary>
    private static async Task<bool> IsKeyAsync(string name, IamServices iam, CancellationToken token) =>
        SessionTokens.IsAccessKey(name) || iam.Keys.ConfiguredKeys.Contains(name)
        || (!name.StartsWith("arn:", StringComparison.Ordinal)
            && await iam.Settings.FindAsync(CredentialRecord.Prefix + name, token) is not null);
}
