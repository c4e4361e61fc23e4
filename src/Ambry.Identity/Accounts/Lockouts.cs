using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.People;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.Identity.Accounts;

/// <summary>
/// Disables and enables accounts and people, and ends their sessions. Each change returns a line that names whom it
/// has reached. Methods throw an IOException while the settings are unavailable, and can be repeated. Thread safe.
/// </summary>
/// <param name="administrator">See <see cref="PersonResolver"/>.</param>
internal sealed class Lockouts(IamServices iam, Principal? administrator = null)
{
    private static readonly QueryError Conflict = new("XMinioAdminConflict", 409);

    private readonly PersonResolver _people = new(iam, administrator);

    private SessionStore Sessions => new(iam.Settings, iam.Seal);

    /// <summary>Returns the disabled identities under names that <see cref="SwitchAsync"/> takes.</summary>
    /// <returns>All names, and those of them by which no stored person is disabled.</returns>
    public async ValueTask<(string[] Names, string[] Unmatched)> ListAsync(CancellationToken token)
    {
        IamDirectory directory = iam.Keys.Iam;
        await directory.RefreshAsync(iam.Settings, names: null, token);
        string[] barred = await new BarredNames(_people).ListAsync(token);
        ILookup<string, ExternalUser> held = barred
            .SelectMany(name => _people.Root.Externals.FindExactly([name]), (name, user) => (name, user))
            .Where(pair => pair.user.IsDisabled == true).ToLookup(pair => pair.name, pair => pair.user);
        HashSet<string> listed = [.. held.SelectMany(users => users).Select(user => user.Id)];
        IEnumerable<string> people = _people.Accounts.SelectMany(PersonNames.ListPeople)
            .Where(one => one.User.IsDisabled == true && !listed.Contains(one.User.Id)).Select(one => one.Name);
        IEnumerable<string> accounts = _people.Accounts.Select(one => one.Owner.Id).Where(directory.IsDisabled);
        return (
            [.. accounts.Concat(people).Concat(barred).Distinct().Order(StringComparer.Ordinal)],
            [.. barred.Where(name => !held.Contains(name))]);
    }

    /// <param name="name">An account, or a name of <see cref="PersonNames"/>.</param>
    /// <exception cref="QueryException">The name is unknown, or the caller may not change that identity.</exception>
    public async ValueTask<string> SwitchAsync(string name, bool disables, CancellationToken token)
    {
        if (await FindAccountAsync(name, token) is { } account)
        {
            return await SwitchAccountAsync(account, name, disables, token);
        }

        PersonMatch match = await (disables ? _people.FindAllAsync(name, token) : _people.FindAsync(name, token));
        CheckAdministrator(match, disables);
        if (match.People is [{ User: IamUser } local])
        {
            // The transaction revokes the sessions.
            await iam.Store.ChangeAsync(
                local.Account.Owner.Id,
                edit => edit.Account.FindById<IamUser>(local.User.Id) is { } user
                    ? edit.Put(user with { IsDisabled = disables ? true : null })
                    : throw Missing(name),
                token);
            return await DescribeAsync([local], disables, token);
        }

        return await SwitchExternalAsync(match, disables, token);
    }

    /// <summary>Ends the sessions that stem from the people of a name. Returns null for a name of nobody.</summary>
    /// <exception cref="QueryException">The caller may not reach those sessions.</exception>
    public async ValueTask<string?> RevokeAsync(string name, CancellationToken token)
    {
        PersonMatch match = await _people.FindAsync(name, token);
        var barred = new BarredNames(_people);
        string[] names = await barred.SelectAsync(match, token);
        if (match.People is [] && names is [])
        {
            return null;
        }

        // A person's sessions of IAM roles carry names, and no id.
        foreach (string source in match.People.Where(one => one.IsStored).Select(one => one.User.Id)
            .Concat(names.Select(WebPersons.SourceOf)))
        {
            await Sessions.RevokeAsync(source, iam.Time.GetUtcNow(), token);
        }

        return match.People is []
            ? $"the sessions under the name {name} are revoked{Warn(match)}"
            : $"the sessions of {PersonMatch.Join(match.People)} are revoked; not revoked: "
                + await CountKeysAsync(key => match.People.Any(person => person.Owns(key)), token)
                + NoteRoles(match, names);
    }

    private static string NoteRoles(PersonMatch match, string[] names) =>
        names is [] && match.People.Any(person => person.Identity is not null)
            ? "; warning: another account uses this provider, so only an operator can end sign-ins to IAM roles"
            : "";

    private static void Require(MetadataError error)
    {
        if (error != MetadataError.None)
        {
            throw new IOException(ServiceResult.Of(error).Fault);
        }
    }

    /// <summary>A caller that another gateway has just disabled must not undo that.</summary>
    private void CheckAdministrator(PersonMatch match, bool disables)
    {
        if (administrator is { Kind: PrincipalKind.User, UniqueId: { } id }
            && _people.Root.FindUser(id) is not { IsDisabled: not true })
        {
            throw new QueryException(QueryErrors.AccessDenied, "The caller is disabled.");
        }

        if (disables && match.People.Any(person => person.User.Id == administrator?.UniqueId))
        {
            throw IamErrors.InvalidInput("A user cannot disable itself.");
        }
    }

    private QueryException Missing(string name) => IamErrors.NoSuchEntity(
        $"there is no account or user '{IamErrors.Quote(name)}'; a user of the root account is root/NAME"
        + _people.DescribeNearest(name));

    private string Warn(PersonMatch match) => (match.DirectoryFault is { } fault
        ? $"; warning: nobody who has signed in has this name, and the directory is unusable ({fault})"
        : "; warning: nobody known to this store has this name") + _people.DescribeNearest(match.Typed);

    /// <summary>Another gateway may have created the account a moment ago.</summary>
    private async ValueTask<Account?> FindAccountAsync(string name, CancellationToken token) =>
        administrator is not null || name.Contains('#') || (name.Contains('/') && !IamArn.IsArn(name))
            ? null
            : await iam.FindAccountAsync(name.Split(':') is ["arn", _, "iam", "", var id, "root"] ? id : name, token);

    private async ValueTask<string> SwitchAccountAsync(
        Account account, string typed, bool disables, CancellationToken token)
    {
        string name = !account.IsRoot
            ? UserRecord.Prefix + account.Id
            : throw new QueryException(Conflict, "the root account cannot be disabled; rotate its key");
        Require(await iam.Settings.UpdateAsync(name, ChangeAsync, token));
        await iam.Keys.RefreshAsync(iam.Settings, [name], token);
        return disables
            ? $"{typed} disabled, with its sessions, share links and "
                + await CountKeysAsync(key => key.UserId == account.Id, token)
            : $"{typed} enabled";

        async ValueTask<byte[]?> ChangeAsync(Setting? setting)
        {
            var record = (setting is null ? null : UserRecord.TryParse(name, setting.Value)) ?? throw Missing(typed);
            if (record.IsDisabled != disables)
            {
                await Sessions.RevokeForSwitchAsync(record.AccountId, disables, iam.Time.GetUtcNow(), token);
            }

            return (record with { IsDisabled = disables }).ToJson();
        }
    }

    /// <summary>A barred name stops new sessions. Only the revocation after it ends the existing ones.</summary>
    private async ValueTask<string> SwitchExternalAsync(PersonMatch match, bool disables, CancellationToken token)
    {
        var barred = new BarredNames(_people);
        string[] names = await barred.SelectAsync(match, token);
        if (match.People is [] && names is [])
        {
            throw !match.Typed.Contains('#') ? Missing(match.Typed) : IamErrors.NoSuchEntity(
                $"no account has the OIDC provider of '{IamErrors.Quote(match.Typed)}'"
                + _people.DescribeNearest(match.Typed));
        }

        string[] changed = await (disables ? barred.AddAsync(names, token) : barred.RemoveAsync(match, names, token));
        Person[] people = await FollowAsync(match, changed, disables, token);
        foreach (string name in disables ? names : [])
        {
            await Sessions.RevokeAsync(WebPersons.SourceOf(name), iam.Time.GetUtcNow(), token);
        }

        return people is not [] ? await DescribeAsync(people, disables, token) + NoteRoles(match, names)
            : disables ? $"{match.Typed} is barred as typed{Warn(match)}"
            : changed is [] ? $"{match.Typed} was not barred{Warn(match)}"
            : $"{match.Typed} enabled{await WarnOfOtherNamesAsync(match, token)}";
    }

    /// <summary>The person may have been renamed during the lock-out, or be barred under its subject too.</summary>
    private async ValueTask<string> WarnOfOtherNamesAsync(PersonMatch match, CancellationToken token)
    {
        string provider = WebPersons.SpellingsOf(match.Typed).FirstOrDefault()?.Split('#')[0] + "#";
        List<string> others =
            [.. (await ListAsync(token)).Unmatched.Where(name => name.StartsWith(provider, StringComparison.Ordinal))];
        foreach (ExternalUser user in _people.Root.List<ExternalUser>().Where(one => one.IsDisabled == true))
        {
            others.AddRange(await _people.IsOnlyTraceAsync(user, token) ? [new Person(_people.Root, user).Name] : []);
        }

        string named = string.Join(", ", others.Take(10));
        return others is [] ? "" : $"; warning: these names stay locked out, and one may be this person's: {named}";
    }

    /// <summary>
    /// The entity decides on the keys. It stays disabled while any of its names is barred. Returns the present state of
    /// the matched people, and of all others who have one of the names.
    /// </summary>
    private async ValueTask<Person[]> FollowAsync(
        PersonMatch match, string[] names, bool disables, CancellationToken token)
    {
        string[] ids = await iam.Store.ChangeAsync(iam.Keys.Iam.Root.Id, source: null, ChangeAsync, token);
        return [.. ids.Select(_people.Root.FindPersonById).OfType<Person>(), .. match.People.Where(p => !p.IsStored)];

        async ValueTask<string[]> ChangeAsync(IamEdit edit)
        {
            ExternalUser[] users =
            [
                .. match.People.Select(person => edit.Before.FindById<ExternalUser>(person.User.Id))
                    .OfType<ExternalUser>().Concat(edit.Before.Externals.FindExactly(names)).DistinctBy(one => one.Id),
            ];
            foreach (ExternalUser user in users)
            {
                bool isDisabled = disables || await _people.IsBarredAsync(user.Identity, token);
                edit.Put(user with { IsDisabled = isDisabled ? true : null });
            }

            return [.. users.Select(user => user.Id)];
        }
    }

    private async ValueTask<string> DescribeAsync(Person[] people, bool disables, CancellationToken token)
    {
        List<string> lines = [];
        int stillDisabled = 0;
        foreach (Person person in people)
        {
            if (disables)
            {
                lines.Add(person.IsStored
                    ? $"{person.Name} disabled, with its sessions, share links and "
                        + await CountKeysAsync(person.Owns, token)
                    : $"{person.Name} disabled; the directory has this person, who has not signed in and has 0 keys");
            }
            else if (person.Identity is { } identity
                && await new BarredNames(_people).FindAsync(identity.Names, token) is [_, ..] left)
            {
                stillDisabled++;
                lines.Add($"{person.Name} stays disabled by the lock-out of {string.Join(" and ", left)}");
            }
            else
            {
                lines.Add($"{person.Name} enabled");
            }
        }

        string line = string.Join("; ", lines);
        return stillDisabled < people.Length ? line : throw new QueryException(Conflict, line);
    }

    private async ValueTask<string> CountKeysAsync(Func<CredentialRecord, bool> isCounted, CancellationToken token) =>
        (await iam.Credentials.ListAsync(isCounted, token)).Count is var count && count == 1
            ? "1 key"
            : $"{count} keys";
}
