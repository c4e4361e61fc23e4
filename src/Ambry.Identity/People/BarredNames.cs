using System.Text;
using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.Metadata;

namespace Ambry.Identity.People;

/// <summary>
/// The names of the form PROVIDER#NAME under which nobody may sign in. A name holds in all accounts, so the root
/// account's administrator reaches only those of providers that no other account has. Methods throw an IOException
/// while the settings are unavailable. Thread safe.
/// </summary>
internal sealed class BarredNames(PersonResolver people)
{
    private IamServices Iam => people.Iam;

    public async ValueTask<string[]> ListAsync(CancellationToken token) =>
    [
        .. (await WebPersons.ListDisabledAsync(Iam.Settings, token)).Distinct()
            .Where(name => people.Administrator is null || HasProvider(name)).Order(StringComparer.Ordinal),
    ];

    /// <summary>Returns those of the names that are barred.</summary>
    public async ValueTask<string[]> FindAsync(IEnumerable<string> names, CancellationToken token)
    {
        List<string> found = [];
        foreach (string name in names.Distinct())
        {
            if (await WebPersons.IsDisabledAsync(Iam.Settings, [WebPersons.SourceOf(name)], token))
            {
                found.Add(name);
            }
        }

        return [.. found];
    }

    /// <summary>
    /// The names that stand for a match: the typed one where it is a person's own or nobody's, and else one of each
    /// person, and the subject of a single OIDC user. Empty for a local user, an unknown provider, and people whose
    /// provider the caller does not reach.
    /// </summary>
    /// <exception cref="QueryException">The name is nobody's, and the caller does not reach its provider.</exception>
    public async ValueTask<string[]> SelectAsync(PersonMatch match, CancellationToken token)
    {
        string[] typed = match.People is [{ Identity: null }] || IamArn.IsArn(match.Typed)
            ? []
            : WebPersons.SpellingsOf(match.Typed);
        if (people.Administrator is not null)
        {
            await Iam.Keys.Iam.RefreshAsync(Iam.Settings, names: null, token);
        }

        if (match.People is not [])
        {
            // People can often change their login and mail address at an OIDC provider, but never their subject.
            string[] subjects =
            [
                .. match.People.Select(person => person.Identity).OfType<ExternalIdentity>().Where(one => !one.IsLdap)
                    .SelectMany(one => one.Names.Take(1)).Distinct(),
            ];
            return [.. match.People.SelectMany(person => NamesOf(person, typed))
                .Union(subjects is [_] ? subjects : []).Where(Reaches)];
        }

        bool isKnown = typed is [var first, ..]
            && (HasProvider(first) || (people.Administrator is null && await FindAsync(typed, token) is not []));
        return !isKnown ? []
            : Reaches(typed[0]) ? typed
            : throw new QueryException(
                QueryErrors.AccessDenied,
                "nobody known to this store has this name, and only an operator can bar it, because another account "
                + $"uses this provider{people.DescribeNearest(match.Typed)}");
    }

    /// <summary>The spellings of one name are stored with one text, so that lists show the name once.</summary>
    public async ValueTask<string[]> AddAsync(string[] names, CancellationToken token)
    {
        foreach (string name in names)
        {
            string shown = names.First(one => WebPersons.SpellingsOf(one).Contains(name) || one == name);
            await WriteAsync(name, Encoding.UTF8.GetBytes(shown), token);
        }

        return names;
    }

    /// <summary>
    /// Removes the names in all their spellings. A single person also loses the lock-outs under its other names, except
    /// those that another person shares. Returns the names that were barred.
    /// </summary>
    public async ValueTask<string[]> RemoveAsync(PersonMatch match, string[] names, CancellationToken token)
    {
        string[] typed = WebPersons.SpellingsOf(match.Typed);
        IEnumerable<string> own = match.People is [{ Identity: { } identity } person]
            ? identity.Names.Concat(typed)
                .Where(name => person.Account.Externals.FindExactly([name]).All(user => user.Id == person.User.Id))
            : names;
        HashSet<string> wanted = [.. own.Where(Reaches)];
        IEnumerable<string> others = (await ListAsync(token)).Select(WebPersons.SpellingsOf)
            .Where(wanted.Overlaps).SelectMany(spellings => spellings);
        string[] barred = await FindAsync([.. wanted, .. others], token);
        foreach (string name in barred)
        {
            await WriteAsync(name, value: null, token);
        }

        return barred;
    }

    private static IEnumerable<string> NamesOf(Person person, string[] typed) =>
        person.Identity is not { } identity ? []
        : OwnSpellings(identity, typed) is [_, ..] own ? own
        : identity.IsLdap && !IamArn.IsArn(person.Name) ? WebPersons.SpellingsOf(person.Name)
        : identity.Names.Take(1);

    /// <summary>A gateway of release 0.4.0 knows a mail address only as the provider spells it.</summary>
    private static string[] OwnSpellings(ExternalIdentity identity, string[] typed) =>
        [.. identity.Names.Where(name => WebPersons.SpellingsOf(name).Intersect(typed).Any())];

    private static bool Registers(IamAccount account, string provider) =>
        account.Find<OidcProvider>(provider)?.Name == provider;

    private bool HasProvider(string name) => name.Split('#')[0] is var provider
        && people.Accounts.Any(account => Registers(account, provider)
            || (provider == ExternalIdentity.Ldap && account.Owner.Providers.Any(one => one.Id == provider))
            || account.List<ExternalUser>().Any(user => OidcProvider.NameOf(user.Identity.Issuer) == provider));

    private bool Reaches(string name) => people.Administrator is null
        || name.Split('#')[0] == ExternalIdentity.Ldap
        || !Iam.Keys.Iam.Accounts.Any(account => !account.Owner.IsRoot && Registers(account, name.Split('#')[0]));

    private async ValueTask WriteAsync(string name, byte[]? value, CancellationToken token)
    {
        if (await Iam.Settings.UpdateAsync(WebPersons.SettingOf(name), _ => value, token) is not MetadataError.None
            and var error)
        {
            throw new IOException(ServiceResult.Of(error).Fault);
        }
    }
}
