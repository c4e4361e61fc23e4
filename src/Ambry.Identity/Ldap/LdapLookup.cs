using System.DirectoryServices.Protocols;
using System.Text;
using Ambry.Identity.External;

namespace Ambry.Identity.Ldap;

/// <summary>The store's questions to the directory. Calls block and throw as the link's do. Not thread safe.</summary>
internal sealed class LdapLookup(LdapLink link, LdapOptions options, string? lookupPassword, DateTimeOffset now)
{
    /// <summary>Active Directory's own limit for one answer.</summary>
    public const int GroupsMax = 1000;

    public const int LoginLengthMax = 256;

    private const int AccountDisabledFlag = 2;

    private readonly string _anybody = LdapFilters.ForAnybody(options.UserFilter);

    private readonly string[] _types =
    [
        "userAccountControl", "accountExpires", "nsAccountLock", "pwdAccountLockedTime",
        .. LdapFilters.ListLogins(options.UserFilter).Select(login => login.Type).Distinct(),
    ];

    public void BindLookupAccount()
    {
        if (options.BindDn is null || lookupPassword is null)
        {
            link.BindAnonymously();
        }
        else if (!link.TryBind(options.BindDn, lookupPassword))
        {
            throw new IOException("the directory refuses the lookup account's name or password");
        }
    }

    /// <summary>Returns null for a wrong name or password.</summary>
    public ExternalIdentity? Authenticate(string login, string password)
    {
        if (FindOnly(login) is not { } entry || !HasPassword(entry, password) || IsDisabled(entry))
        {
            return null;
        }

        BindLookupAccount();
        return Describe(entry, login);
    }

    /// <param name="name">A login name or a DN.</param>
    public ExternalIdentity? FindUser(string name)
    {
        string? dn = DistinguishedNames.TryNormalize(name);
        SearchResultEntry? entry = dn is null ? FindOnly(name) : ReadWithin(options.UserBases, dn, _anybody);
        return entry is null || IsDisabled(entry) ? null : Describe(entry, dn is null ? name : null);
    }

    /// <summary>Returns the directory's spelling of an entry's DN; null if the bases hold no such entry.</summary>
    public string? FindDn(string name, bool isGroup)
    {
        SearchResultEntry? entry = DistinguishedNames.TryNormalize(name) is { } dn
            ? ReadWithin(isGroup ? options.GroupBases : options.UserBases, dn, LdapFilters.Any)
            : isGroup ? null : FindOnly(name);
        return entry is null ? null : DnOf(entry);
    }

    /// <summary>Returns a known person's present state, and null only if the person has certainly left.</summary>
    public ExternalIdentity? Review(string dn, string login)
    {
        if (!options.UserBases.Any(root => DistinguishedNames.IsWithin(dn, root)))
        {
            throw new InvalidDataException("the entry lies outside the configured bases of users");
        }

        if (link.Read(dn, $"(|{LdapFilters.Fill(options.UserFilter, login)}{_anybody})", _types) is { } entry)
        {
            return IsDisabled(entry) ? null : Describe(entry, login);
        }

        RequireUsers();
        return null;
    }

    /// <summary>Throws unless all bases exist and the filters work.</summary>
    public bool Probe()
    {
        RequireUsers();
        ListGroups(login: "-", options.UserBases[0]);
        return true;
    }

    private static string DnOf(SearchResultEntry entry) => DistinguishedNames.TryNormalize(entry.DistinguishedName)
        ?? throw new InvalidDataException("the directory has returned a malformed or overlong DN");

    private static IEnumerable<string> TextsOf(SearchResultEntry entry, string type) =>
        entry.Attributes[type]?.GetValues(typeof(byte[])).Select(one => Encoding.UTF8.GetString((byte[])one)) ?? [];

    private static long NumberOf(SearchResultEntry entry, string type) =>
        long.TryParse(TextsOf(entry, type).FirstOrDefault(), out long number) ? number : 0;

    /// <summary>A wrong filter or a lookup account without rights makes everybody look absent.</summary>
    private void RequireUsers()
    {
        bool[] found = [.. options.UserBases.Select(root => link.HasAny(root, _anybody))];
        if (!found.Contains(true))
        {
            throw new InvalidDataException("the lookup account finds nobody with the filter and bases of users");
        }
    }

    private bool HasPassword(SearchResultEntry entry, string password)
    {
        try
        {
            return link.TryBind(entry.DistinguishedName, password);
        }
        catch (DirectoryOperationException)
        {
            // Some servers have other codes for a locked account or one without a password.
            return false;
        }
    }

    /// <summary>A lock after wrong passwords does not count, because a stranger can cause it.</summary>
    private bool IsDisabled(SearchResultEntry entry) =>
        (NumberOf(entry, "userAccountControl") & AccountDisabledFlag) != 0
        || (NumberOf(entry, "accountExpires") is > 0 and var end && end < now.ToFileTime())
        || TextsOf(entry, "nsAccountLock").Contains("true", StringComparer.OrdinalIgnoreCase)
        || TextsOf(entry, "pwdAccountLockedTime").Contains("000001010000Z");

    private SearchResultEntry? ReadWithin(IReadOnlyList<string> roots, string dn, string filter) =>
        roots.Any(root => DistinguishedNames.IsWithin(dn, root)) ? link.Read(dn, filter, _types) : null;

    /// <summary>A name that several entries share belongs to none.</summary>
    private SearchResultEntry? FindOnly(string login) => login.Length is > 0 and <= LoginLengthMax
        && options.UserBases
            .SelectMany(root => link.Search(root, LdapFilters.Fill(options.UserFilter, login), GroupsMax, _types))
            .DistinctBy(DnOf).ToArray() is [var only]
            ? only
            : null;

    /// <summary>
    /// The login name is the directory's. With the typed one, another spelling would escape a Deny on the name, or a
    /// group that lists names exactly.
    /// </summary>
    /// <param name="known">A name that has led to this entry alone.</param>
    private ExternalIdentity Describe(SearchResultEntry entry, string? known)
    {
        IEnumerable<string> logins =
            from item in LdapFilters.ListLogins(options.UserFilter)
            from text in TextsOf(entry, item.Type)
            where text.Length > item.Before.Length + item.After.Length
                && text.StartsWith(item.Before, StringComparison.OrdinalIgnoreCase)
                && text.EndsWith(item.After, StringComparison.OrdinalIgnoreCase)
            select text[item.Before.Length..^item.After.Length];
        string dn = DnOf(entry);
        string login = logins.FirstOrDefault(name => name == known || (FindOnly(name) is { } one && DnOf(one) == dn))
            ?? throw new InvalidDataException($"the lookup account can read no unique login name of {dn}");
        return ExternalIdentity.OfLdap(dn, login, ListGroups(login, entry.DistinguishedName));
    }

    private string[] ListGroups(string login, string dn) =>
    [
        .. options.GroupBases
            .SelectMany(root => link.Search(root, LdapFilters.Fill(options.GroupFilter!, login, dn), GroupsMax))
            .Select(DnOf),
    ];
}
