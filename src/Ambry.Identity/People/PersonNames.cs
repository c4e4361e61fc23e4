using Ambry.Identity.Accounts;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Ldap;

namespace Ambry.Identity.People;

/// <summary>
/// Finds stored people by name. A name is an ARN, ACCOUNT/USER, a user of the root account, PROVIDER#NAME, a DN, or
/// MinIO's name of an OIDC user. A bare login never means an external user, who may have chosen it. Pure.
/// </summary>
internal static class PersonNames
{
    private const int CandidatesMax = 3;

    /// <summary>Two swapped letters are two edits.</summary>
    private const int EditsMax = 2;

    public static IEnumerable<Person> ListPeople(this IamAccount account) =>
        account.List<IamUser>().Concat<IamIdentity>(account.List<ExternalUser>())
            .Select(user => new Person(account, user));

    public static Person? FindPersonById(this IamAccount account, string? id) =>
        account.FindUser(id ?? "") is { } user ? new Person(account, user) : null;

    /// <summary>The part of a name that selects the account.</summary>
    public static string AccountOf(string name) => IamArn.TryParse(name)?.Account
        ?? (name.Contains('#') || !name.Contains('/') || DistinguishedNames.TryNormalize(name) is not null
            ? UserService.RootName
            : name.Split('/')[0]);

    public static Person[] FindPeople(this IamDirectory iam, string name) =>
        iam.FindNamedAccount(AccountOf(name)) is not { } account ? []
        : account.FindPeople(Below(AccountOf(name), name));

    /// <summary>Several people can share a login or a mail address.</summary>
    public static Person[] FindPeople(this IamAccount account, string name)
    {
        name = Below(account.Owner.Label, name);
        IEnumerable<IamIdentity?> users = IamArn.IsArn(name) ? [account.FindByArn<IamIdentity>(name)]
            : account.Find<IamUser>(name) is { } local ? [local]
            : ToDirectoryName(name) is { } login ? account.Externals.Find($"{ExternalIdentity.Ldap}#{login}")
            : name.Contains('#') ? account.Externals.Find(name)
            : account.Externals.FindByMinioName(name);
        return [.. users.Where(user => user is IamUser or ExternalUser).Select(user => new Person(account, user!))];
    }

    /// <summary>Null if nobody has the name, or several people have it equally.</summary>
    public static Person? FindPerson(this IamAccount account, string name) => Choose(account.FindPeople(name), name);

    /// <summary>Of several spellings of a mail address, the typed one decides.</summary>
    public static Person? Choose(Person[] people, string name) => people is [var only] ? only
        : people.Where(person => person.Identity?.HasSpelling(name.Split('#', 2)[^1]) == true).ToArray() is [var exact]
            ? exact
        : null;

    /// <summary>Returns the login or DN of `ldap#NAME` or of a DN, and null for other names.</summary>
    public static string? ToDirectoryName(string name) =>
        name.Split('#', 2) is [var provider, { Length: > 0 } login]
        && provider.Equals(ExternalIdentity.Ldap, StringComparison.OrdinalIgnoreCase)
            ? login
            : DistinguishedNames.TryNormalize(name);

    /// <summary>A clause that lists the people with similar names; empty if there are none.</summary>
    public static string DescribeNearest(IEnumerable<IamAccount> accounts, string name)
    {
        string typed = name.Contains('#') ? name.Split('#', 2)[1] : name.Split('/')[^1];
        string[] wanted = [.. FormsOf(DistinguishedNames.TryNormalize(typed) ?? typed)];
        string[] nearest =
        [
            .. (from person in accounts.SelectMany(ListPeople)
                let names = person.Identity?.Names.Select(one => one.Split('#', 2)[1]) ?? [person.User.Name]
                let edits = names.SelectMany(FormsOf).Min(own => wanted.Min(one => CountEdits(own, one, EditsMax)))
                where edits <= EditsMax
                orderby edits
                select person).Take(CandidatesMax).Select(person => person.Name),
        ];
        return nearest is [] ? "" : $"; nearest: {string.Join(", ", nearest)}";
    }

    private static string Below(string account, string name) =>
        name.Split('/', 2) is [var first, var rest] && first == account ? rest : name;

    /// <summary>A name, and the user's part of it if it is a mail address.</summary>
    private static IEnumerable<string> FormsOf(string name) =>
        new[] { name, name.Split('@')[0] }.Distinct().Select(form => form.ToUpperInvariant());

    /// <summary>The edit distance, or any number above the maximum.</summary>
    private static int CountEdits(ReadOnlySpan<char> one, ReadOnlySpan<char> other, int max)
    {
        int same = one.CommonPrefixLength(other);
        one = one[same..];
        other = other[same..];
        return one.IsEmpty || other.IsEmpty ? one.Length + other.Length
            : max == 0 || Math.Abs(one.Length - other.Length) > max ? max + 1
            : 1 + Math.Min(
                CountEdits(one[1..], other[1..], max - 1),
                Math.Min(CountEdits(one[1..], other, max - 1), CountEdits(one, other[1..], max - 1)));
    }
}
