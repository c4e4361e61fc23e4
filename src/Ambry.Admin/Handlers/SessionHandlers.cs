using Ambry.Access;
using Ambry.Admin.Api;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.People;
using Ambry.Identity.Sts;

namespace Ambry.Admin.Handlers;

internal static class SessionHandlers
{
    public static readonly AdminHandler Revoke =
        PeopleHandlers.Of(SessionApi.Revoke, RevokeAsync, AccessHandlers.NoGateway);

    public static readonly AdminHandler RevokeAll = AdminHandler.Of(SessionApi.RevokeAll, async (call, _) =>
    {
        IamServices iam = call.Process.OfGateway(node => node.Iam, AccessHandlers.NoGateway);
        await new SessionStore(iam.Settings, iam.Seal).RevokeAllAsync(call.Token);
        await call.ApplyAccessAsync([SessionState.SettingName]);
        return new TextLine("all sessions are revoked");
    });

    private static async Task<TextLine> RevokeAsync(
        AdminContext call, PersonResolver people, RevokeSessionsRequest request)
    {
        (IamServices iam, string name) = (people.Iam, request.Of);
        Principal? other = people.Administrator is null && SessionArn.TryParse(name) is null
            && iam.Keys.Iam.FindPrincipal(name) is { Kind: not PrincipalKind.User } found
                ? found
                : null;

        // An imported access key may have the name of an account or a user. Both are then revoked.
        string?[] sources =
            [people.Administrator is null && await IsKeyAsync(name, iam, call.Token) ? name : null, other?.UniqueId];
        var lockouts = new Lockouts(iam, people.Administrator);
        string? line = other is null ? await lockouts.RevokeAsync(name, call.Token) : null;
        if (line is null && sources is [null, null])
        {
            throw IamErrors.NoSuchEntity(people.Administrator is null
                ? $"there is no account, user, role or access key '{name}'{people.DescribeNearest(name)}"
                : $"the root account has no person '{name}'{people.DescribeNearest(name)}");
        }

        call.Note = name;
        foreach (string source in sources.OfType<string>())
        {
            await new SessionStore(iam.Settings, iam.Seal).RevokeAsync(source, iam.Time.GetUtcNow(), call.Token);
        }

        await call.ApplyAccessAsync([SessionState.SettingName]);
        return new TextLine(line ?? $"the sessions of {name} are revoked");
    }

    /// <summary>Sessions are not stored, so any name in the form of their keys counts. Disabled keys do too.</summary>
    private static async Task<bool> IsKeyAsync(string name, IamServices iam, CancellationToken token) =>
        SessionTokens.IsAccessKey(name) || iam.Keys.ConfiguredKeys.Contains(name)
        || (!name.StartsWith("arn:", StringComparison.Ordinal)
            && await iam.Settings.FindAsync(CredentialRecord.Prefix + name, token) is not null);
}
