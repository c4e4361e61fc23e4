using Ambry.Admin.Api;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Sts;

namespace Ambry.Admin.Handlers;

internal static class SessionHandlers
{
    public static readonly AdminHandler Revoke = AdminHandler.Of(SessionApi.Revoke, async (call, request) =>
    {
        IamServices iam = call.Process.OfGateway(node => node.Iam, AccessHandlers.NoGateway);
        string name = request.Of;

        // An imported access key may have an account's name. Both are then revoked.
        string?[] sources =
        [
            await IsKeyAsync(name, iam, call.Token) ? name : null,
            SessionArn.TryParse(name) is null ? iam.Keys.Iam.FindPrincipal(name)?.UniqueId : null,
            WebPersons.TryParse(name) is { } person && WebPersons.HasProvider(person, iam.Keys.Iam)
                ? WebPersons.SourceOf(person)
                : null,
        ];
        if (sources is [null, null, null])
        {
            return AdminError.NotFound($"there is no account, user, role or access key '{name}'");
        }

        call.Note = name;
        foreach (string source in sources.OfType<string>())
        {
            await new SessionStore(iam.Settings, iam.Seal).RevokeAsync(source, iam.Time.GetUtcNow(), call.Token);
        }

        await call.ApplyAccessAsync([SessionState.SettingName]);
        return new TextLine($"the sessions of {name} are revoked");
    });

    public static readonly AdminHandler RevokeAll = AdminHandler.Of(SessionApi.RevokeAll, async (call, _) =>
    {
        IamServices iam = call.Process.OfGateway(node => node.Iam, AccessHandlers.NoGateway);
        await new SessionStore(iam.Settings, iam.Seal).RevokeAllAsync(call.Token);
        await call.ApplyAccessAsync([SessionState.SettingName]);
        return new TextLine("all sessions are revoked");
    });

    /// <summary>Sessions are not stored, so any name in the form of their keys counts. Disabled keys do too.</summary>
    private static async Task<bool> IsKeyAsync(string name, IamServices iam, CancellationToken token) =>
        SessionTokens.IsAccessKey(name) || iam.Keys.ConfiguredKeys.Contains(name)
        || (!name.StartsWith("arn:", StringComparison.Ordinal)
            && await iam.Settings.FindAsync(CredentialRecord.Prefix + name, token) is not null);
}
