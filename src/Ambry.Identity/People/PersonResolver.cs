using Ambry.Access;
using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Ldap;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;

namespace Ambry.Identity.People;

/// <summary>
/// Resolves the names that an administrator types: against the latest stored people, and then against the directory.
/// Methods throw an <see cref="IOException"/> while the settings are unavailable. Thread safe.
/// </summary>
/// <param name="administrator">A user who administers only the root account's people; null for an operator.</param>
internal sealed class PersonResolver(IamServices iam, Principal? administrator = null)
{
    public IamServices Iam => iam;

    public Principal? Administrator => administrator;

    /// <summary>The accounts whose people the caller may see.</summary>
    public IEnumerable<IamAccount> Accounts =>
        iam.Keys.Iam.Accounts.Where(account => administrator is null || account.Owner.IsRoot);

    public IamAccount Root => iam.Keys.Iam.FindAccount(iam.Keys.Iam.Root.Id)!;

    /// <summary>Another gateway may have stored the person a moment ago, so it reads the account first.</summary>
    public async ValueTask<Person[]> FindStoredAsync(string name, CancellationToken token)
    {
        if (await iam.FindAccountAsync(PersonNames.AccountOf(name), token) is not { } account
            || (administrator is not null && !account.IsRoot))
        {
            return [];
        }

        await iam.Store.ReadAsync(account.Id, token);
        return iam.Keys.Iam.FindPeople(name);
    }

    /// <summary>Also finds a person by any name that the user filter accepts, even before the first sign-in.</summary>
    public async ValueTask<PersonMatch> FindAsync(string name, CancellationToken token)
    {
        Person[] stored = await FindStoredAsync(name, token);
        if (stored is not [] || iam.Ldap is not { } directory || PersonNames.ToDirectoryName(name) is not { } login)
        {
            return new PersonMatch(name, stored);
        }

        try
        {
            return new PersonMatch(name, await directory.AskAsync(lookup => Ask(lookup, login), token));
        }
        catch (IOException fault)
        {
            return new PersonMatch(name, []) { DirectoryFault = fault.Message };
        }
    }

    /// <summary>Also finds a stored person whom the directory has just given another stored person's login.</summary>
    public async ValueTask<PersonMatch> FindAllAsync(string name, CancellationToken token)
    {
        PersonMatch match = await FindAsync(name, token);
        if (match.People is not [{ Identity.IsLdap: true, IsStored: true }, ..] || iam.Ldap is not { } directory
            || IamArn.IsArn(name) || PersonNames.ToDirectoryName(name) is not { } login)
        {
            return match;
        }

        try
        {
            Person[] found = await directory.AskAsync(lookup => Ask(lookup, login), token);
            return match with { People = [.. match.People.UnionBy(found.Where(p => p.IsStored), p => p.User.Id)] };
        }
        catch (IOException)
        {
            // A lock-out must work while the directory is away. Its answer names whom it has reached.
            return match;
        }
    }

    /// <summary>Returns null if nobody has the name.</summary>
    /// <exception cref="QueryException">Several people have it, or the directory is unusable.</exception>
    public async ValueTask<Person?> FindOneAsync(string name, CancellationToken token) =>
        (await FindAsync(name, token)).Require() is [_, ..] people
            ? PersonNames.Choose(people, name) ?? throw IamErrors.InvalidInput(
                $"several people have the name '{IamErrors.Quote(name)}': {PersonMatch.Join(people)}")
            : null;

    /// <summary>Stores a person whom only the directory knows, as a first sign-in would.</summary>
    /// <returns>Null if the person has no policy, or the directory refuses the person.</returns>
    /// <exception cref="QueryException">The person is locked out.</exception>
    public async ValueTask<Person?> AdmitAsync(Person person, CancellationToken token) =>
        person.IsStored ? person
        : person is { IsRefusedByDirectory: false, User: ExternalUser stated }
            ? await AdmitAsync(stated.Identity, stated.StatedAt, token)
            : null;

    /// <inheritdoc cref="AdmitAsync(Person, CancellationToken)"/>
    public async ValueTask<Person?> AdmitAsync(
        ExternalIdentity identity, DateTimeOffset statedAt, CancellationToken token) =>
        await IsBarredAsync(identity, token) ? throw WebPersons.Disabled()
        : Root.PolicyIdsOf(identity).Any()
            && await new ExternalUsers(iam).AdmitAsync(identity, statedAt, token) is { } user
            ? new Person(Root, user)
        : null;

    /// <summary>Whether only the stored user holds its lock-out, as after a change of its names.</summary>
    public async ValueTask<bool> IsOnlyTraceAsync(ExternalUser user, CancellationToken token) =>
        user.IsDisabled == true && !await IsBarredAsync(user.Identity, token);

    /// <summary>The state that all keys and sessions of the person share.</summary>
    public async ValueTask<KeyState> FindStateAsync(Person person, CancellationToken token) =>
        !person.IsStored && await IsBarredAsync(person.Identity!, token)
            ? KeyState.UserDisabled
            : KeyStates.OfOwner(iam.Keys.Iam, person.Account.Owner.Id, person.User);

    public ValueTask<bool> IsBarredAsync(ExternalIdentity identity, CancellationToken token) =>
        WebPersons.IsDisabledAsync(iam.Settings, identity.Names.Select(WebPersons.SourceOf), token);

    /// <inheritdoc cref="PersonNames.DescribeNearest"/>
    public string DescribeNearest(string name) => PersonNames.DescribeNearest(Accounts, name);

    private Person[] Ask(LdapLookup lookup, string login)
    {
        DateTimeOffset askedAt = iam.Time.GetUtcNow();
        ExternalIdentity? found = lookup.FindUser(login);
        if ((found?.Subject ?? lookup.FindDn(login, isGroup: false)) is not { } dn)
        {
            return [];
        }

        // An entry that has moved is stored under its former DN until the next check.
        ExternalIdentity identity = found ?? ExternalIdentity.OfLdap(dn, dn, []);
        IamAccount root = Root;
        var moved = root.List<ExternalUser>().Where(one => identity.EntryIds.Contains(one.EntryId));
        return root.Externals.FindExactly(identity.Names).UnionBy(moved, one => one.Id).ToArray() is [_, ..] stored
            ? [.. stored.Select(user => new Person(root, user))]
            : [new Person(root, ExternalUsers.Create(identity, askedAt)) { IsRefusedByDirectory = found is null }];
    }
}

/// <summary>The people that a typed name stands for.</summary>
internal sealed record PersonMatch(string Typed, Person[] People)
{
    /// <summary>Why the directory gave no answer. It is then unknown whether somebody has the name.</summary>
    public string? DirectoryFault { get; init; }

    public static string Join(IEnumerable<Person> people) => string.Join(" and ", people.Select(one => one.Name));

    /// <exception cref="QueryException">The directory is unusable.</exception>
    public Person[] Require() => DirectoryFault is null
        ? People
        : throw new QueryException(QueryErrors.ServiceUnavailable, $"The directory is unusable: {DirectoryFault}.");
}
