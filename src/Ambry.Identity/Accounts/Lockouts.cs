using System.Text;
using Ambry.Access;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>
/// Disables and enables accounts, IAM users and external people. Their sessions and share links end for good.
/// Methods throw an IOException while the settings are unavailable, and can be repeated. Thread safe.
/// </summary>
internal sealed class Lockouts(IamServices iam)
{
    private SessionStore Sessions => new(iam.Settings, iam.Seal);

    /// <summary>Returns the disabled identities under the names that <see cref="SwitchAsync"/> takes.</summary>
    public async ValueTask<IReadOnlyList<string>> ListAsync(CancellationToken token)
    {
        IamDirectory directory = iam.Keys.Iam;
        await directory.RefreshAsync(iam.Settings, names: null, token);
        IEnumerable<string> users =
            from account in directory.Accounts
            from user in account.List<IamUser>()
            where user.IsDisabled == true
            select $"{(account.Owner.Id == directory.Root.Id ? UserService.RootName : account.Owner.Id)}/{user.Name}";
        return [.. directory.Accounts.Select(account => account.Owner.Id).Where(directory.IsDisabled).Concat(users)
            .Concat(await WebPersons.ListDisabledAsync(iam.Settings, token)).Order(StringComparer.Ordinal)];
    }

    /// <param name="name">An account, ACCOUNT/USER, the ARN of either, or PROVIDER#NAME.</param>
    /// <exception cref="QueryException">There is no such identity, or it is the root account.</exception>
    public async ValueTask SwitchAsync(string name, bool disables, CancellationToken token)
    {
        if (!IamArn.IsArn(name) && WebPersons.TryParse(name) is { } person)
        {
            await SwitchPersonAsync(person, disables, token);
            return;
        }

        // Another gateway may have created the identity a moment ago.
        if (await iam.FindAccountAsync(IamArn.TryParse(name)?.Account ?? name.Split('/')[0], token) is { } account)
        {
            await iam.Store.ReadAsync(account.Id, token);
        }

        await (iam.Keys.Iam.FindPrincipal(name) switch
        {
            { External: not null } when iam.Keys.Iam.FindByArn<ExternalUser>(name) is var (_, user) =>
                SwitchPersonAsync(user.Identity.Names.First(), disables, token),
            { Kind: PrincipalKind.User } user => SwitchUserAsync(user, disables, token),
            { Kind: PrincipalKind.Account } owner => SwitchAccountAsync(owner, disables, token),
            _ => throw Missing(name),
        });
    }

    private static QueryException Missing(string name) => IamErrors.NoSuchEntity(
        $"there is no account or user '{IamErrors.Quote(name)}'; a user of the root account is root/NAME");

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException(ServiceResult.Of(error).Fault);
        }
    }

    /// <summary>The transaction revokes the sessions.</summary>
    private async ValueTask SwitchUserAsync(Principal who, bool disables, CancellationToken token) =>
        await iam.Store.ChangeAsync(
            who.Account,
            edit => edit.Account.FindById<IamUser>(who.UniqueId!) is { } user
                ? edit.Put(user with { IsDisabled = disables ? true : null })
                : throw Missing(who.Name),
            token);

    private async ValueTask SwitchAccountAsync(Principal who, bool disables, CancellationToken token)
    {
        string name = who.Account != iam.Keys.Iam.Root.Id
            ? UserRecord.Prefix + who.Account
            : throw IamErrors.InvalidInput("the root account cannot be disabled; rotate its key");
        Require(await iam.Settings.UpdateAsync(name, ChangeAsync, token));
        await iam.Keys.RefreshAsync(iam.Settings, [name], token);

        async ValueTask<byte[]?> ChangeAsync(Setting? setting)
        {
            var record = (setting is null ? null : UserRecord.TryParse(name, setting.Value)) ?? throw Missing(who.Name);
            if (record.IsDisabled != disables)
            {
                await Sessions.RevokeForSwitchAsync(record.AccountId, disables, iam.Time.GetUtcNow(), token);
            }

            return (record with { IsDisabled = disables }).ToJson();
        }
    }

    /// <summary>The mark stops new sessions. Only the revocation after it ends the existing ones.</summary>
    private async ValueTask SwitchPersonAsync(string person, bool disables, CancellationToken token)
    {
        string name = WebPersons.SettingOf(person);
        await iam.Store.ReadAsync(iam.Keys.Iam.Root.Id, token);
        if (!WebPersons.HasProvider(person, iam.Keys.Iam) && await iam.Settings.FindAsync(name, token) is null)
        {
            throw IamErrors.NoSuchEntity($"no account has the OIDC provider of '{IamErrors.Quote(person)}'");
        }

        Require(await iam.Settings.UpdateAsync(name, _ => disables ? Encoding.UTF8.GetBytes(person) : null, token));
        await iam.Store.ChangeAsync(iam.Keys.Iam.Root.Id, source: null, FollowMarksAsync, token);
        if (disables)
        {
            await Sessions.RevokeAsync(WebPersons.SourceOf(person), iam.Time.GetUtcNow(), token);
        }

        // The entity decides on the keys. It stays disabled while any of its names has a mark.
        async ValueTask<bool> FollowMarksAsync(IamEdit edit)
        {
            foreach (ExternalUser user in edit.Before.ListExternal(person))
            {
                IEnumerable<string> sources = user.Identity.Names.Select(WebPersons.SourceOf);
                bool isMarked = await WebPersons.IsDisabledAsync(iam.Settings, sources, token);
                edit.Put(user with { IsDisabled = isMarked ? true : null });
            }

            return true;
        }
    }
}
