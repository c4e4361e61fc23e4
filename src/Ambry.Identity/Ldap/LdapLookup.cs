using System.DirectoryServices.Protocols;
using Ambry.Identity.External;
using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.Ldap;

/// <summary>The store's questions to the directory. Calls block and throw as the link's do. Not thread safe.</summary>
internal sealed class LdapLookup(LdapLink link, LdapOptions options, string? lookupPassword, DateTimeOffset now)
{
    /// <summary>Twice the groups with which a person can log on to Windows.</summary>
    public const int GroupsMax = 2000;

    public const int LoginLengthMax = 256;

    private const int NamesakesMax = 1000;

    /// <summary>Active Directory's rule for nested groups.</summary>
    private const string InChain = ":1.2.840.113556.1.4.1941:";

    private readonly string _anybody = LdapFilters.ForAnybody(options.UserFilter);

    private readonly string[] _types =
    [
        .. LdapEntry.Types.Union(
            LdapFilters.ListLogins(options.UserFilter).Select(login => login.Type), StringComparer.OrdinalIgnoreCase),
    ];

    /// <summary>By the SID of a primary group: it and the groups that contain it.</summary>
    private readonly Dictionary<string, string[]> _primaryGroups = [];

    private LdapEntry[]? _others;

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
    /// <exception cref="TooManyGroupsException">The password is right.</exception>
    public ExternalIdentity? Authenticate(string login, string password)
    {
        if (FindOnly(login) is not { } entry || !HasPassword(entry, password) || entry.IsDisabled(now))
        {
            return null;
        }

        // The bind has shown that the account is enabled.
        BindLookupAccount();
        return Describe(entry, login) with { Doubt = null };
    }

    /// <param name="name">A login name or a DN.</param>
    public ExternalIdentity? FindUser(string name)
    {
        string? dn = DistinguishedNames.TryNormalize(name);
        LdapEntry? entry = dn is null ? FindOnly(name) : ReadWithin(options.UserBases, dn, _anybody);
        return entry is null || entry.IsDisabled(now) ? null : Describe(entry, dn is null ? name : null);
    }

    /// <summary>Returns the directory's spelling of an entry's DN; null if the bases hold no such entry.</summary>
    public string? FindDn(string name, bool isGroup)
    {
        LdapEntry? entry = DistinguishedNames.TryNormalize(name) is { } dn
            ? ReadWithin(isGroup ? options.GroupBases : options.UserBases, dn, LdapFilters.Any)
            : isGroup ? null : FindOnly(name);
        return entry?.Dn;
    }

    /// <summary>Looks for a known person at its DN, and then by its lasting id.</summary>
    /// <param name="adopts">Whether the entry at the DN counts as the person, unless the id is found elsewhere.</param>
    public LdapReview Review(ExternalUser user, bool adopts)
    {
        (string dn, string login) = (user.Identity.Subject, user.Identity.Login);
        LdapEntry? atDn = link.Read(dn, $"(|{LdapFilters.Fill(options.UserFilter, login)}{_anybody})", _types);
        LdapEntry? entry = atDn is not null && user.MayBeEntry(atDn.Ids) ? atDn : null;
        bool isSearched = entry is not null || TryFindById(user.EntryId, out entry);
        entry ??= adopts && isSearched ? atDn : null;
        if (entry is null)
        {
            // A search for a hidden attribute succeeds, and finds nobody.
            bool showsIds = RequireUsers().Any(one => user.IsOtherEntry(one.Ids)) || user.EntryId is null;
            Absence why = !isSearched || (atDn is null && !showsIds) ? Absence.Unsearched
                : atDn is null ? Absence.Gone
                : user.IsOtherEntry(atDn.Ids) ? Absence.Replaced
                : atDn.IsDisabled(now) ? Absence.Disabled
                : Absence.Unproven;
            return new LdapReview.Absent(why, []);
        }

        if (entry.IsDisabled(now))
        {
            return new LdapReview.Absent(Absence.Disabled, entry.Ids);
        }

        ExternalIdentity stated = IsWithin(options.UserBases, entry.Dn)
            ? Describe(entry, login)
            : throw new InvalidDataException("the entry lies outside the configured bases of users");

        // The directory may take spellings of a DN as equal that the store keeps apart.
        bool isRespelt = entry == atDn && stated.Key != user.Identity.Key;
        return new LdapReview.Present(isRespelt ? stated with { Subject = dn } : stated, entry.HidesExpiry);
    }

    /// <summary>Throws unless all bases exist and the filters work.</summary>
    public bool Probe()
    {
        RequireUsers();
        ListGroups(login: "-", options.UserBases[0]);
        return true;
    }

    private static bool IsWithin(IReadOnlyList<string> roots, string dn) =>
        roots.Any(root => DistinguishedNames.IsWithin(dn, root));

    /// <summary>Returns false if the directory refuses the search, as some do without an index.</summary>
    private bool TryFindById(string? id, out LdapEntry? entry)
    {
        try
        {
            entry = id is null ? null : options.UserBases
                .SelectMany(root => link.Search(root, $"(&{LdapEntry.FilterOf(id)}{_anybody})", NamesakesMax, _types))
                .FirstOrDefault(found => found.Ids.Contains(id));
            return true;
        }
        catch (InvalidDataException)
        {
            entry = null;
            return false;
        }
    }

    /// <summary>
    /// A wrong filter or a lookup account without rights makes everybody look absent. Such an account often still sees
    /// itself.
    /// </summary>
    /// <returns>Some other people's entries.</returns>
    private LdapEntry[] RequireUsers()
    {
        _others ??=
        [
            .. options.UserBases.SelectMany(root => link.Sample(root, _anybody, 2, _types))
                .Where(entry => !IsLookupAccount(entry)),
        ];
        return _others is []
            ? throw new InvalidDataException("the lookup account finds nobody else with the filter and bases of users")
            : _others;
    }

    /// <summary>Active Directory also takes NAME@DOMAIN and DOMAIN\NAME for a bind.</summary>
    private bool IsLookupAccount(LdapEntry entry) => options.BindDn is { } name
        && (DistinguishedNames.TryNormalize(name) is { } dn
            ? dn.Equals(entry.Dn, StringComparison.OrdinalIgnoreCase)
            : entry.TextsOf("sAMAccountName")
                .Contains(name.Split('@')[0].Split('\\')[^1], StringComparer.OrdinalIgnoreCase));

    private bool HasPassword(LdapEntry entry, string password)
    {
        try
        {
            return link.TryBind(entry.RawDn, password);
        }
        catch (DirectoryOperationException)
        {
            // Some servers have other codes for a locked account or one without a password.
            return false;
        }
    }

    private LdapEntry? ReadWithin(IReadOnlyList<string> roots, string dn, string filter) =>
        IsWithin(roots, dn) ? link.Read(dn, filter, _types) : null;

    /// <summary>A name that several entries share belongs to none.</summary>
    private LdapEntry? FindOnly(string login) => login.Length is > 0 and <= LoginLengthMax
        && options.UserBases
            .SelectMany(root => link.Search(root, LdapFilters.Fill(options.UserFilter, login), NamesakesMax, _types))
            .DistinctBy(entry => entry.Dn).ToArray() is [var only]
            ? only
            : null;

    /// <summary>
    /// The login name is the directory's. With the typed one, another spelling would escape a Deny on the name, or a
    /// group that lists names exactly.
    /// </summary>
    /// <param name="known">A name that has led to this entry alone.</param>
    private ExternalIdentity Describe(LdapEntry entry, string? known)
    {
        IEnumerable<string> logins =
            from item in LdapFilters.ListLogins(options.UserFilter)
            from text in entry.TextsOf(item.Type)
            where text.Length > item.Before.Length + item.After.Length
                && text.StartsWith(item.Before, StringComparison.OrdinalIgnoreCase)
                && text.EndsWith(item.After, StringComparison.OrdinalIgnoreCase)
            select text[item.Before.Length..^item.After.Length];
        string dn = entry.Dn;
        string login = logins.FirstOrDefault(name => name == known || FindOnly(name)?.Dn == dn)
            ?? throw new InvalidDataException($"the lookup account can read no unique login name of {dn}");
        return ExternalIdentity.OfLdap(dn, login, [.. ListGroups(login, entry.RawDn), .. ListPrimaryGroups(entry)]) with
        {
            EntryIds = entry.Ids,
            Doubt = entry.HidesState
                ? "the lookup account cannot read userAccountControl; let it read the account restrictions of users"
                : null,
        };
    }

    private string[] ListPrimaryGroups(LdapEntry person)
    {
        if (options.GroupBases is [] || person.PrimaryGroup is not { } sid)
        {
            return [];
        }

        if (!_primaryGroups.TryGetValue(sid, out string[]? groups))
        {
            LdapEntry? own = link.Read($"<SID={sid}>", LdapFilters.Any);
            bool nests = own is not null && options.GroupFilter!.Contains(InChain, StringComparison.Ordinal);
            groups = _primaryGroups[sid] =
            [
                .. own is not null && IsWithin(options.GroupBases, own.Dn) ? [own.Dn] : (string[])[],
                .. nests ? ListGroups(login: "-", own!.RawDn) : [],
            ];
        }

        return groups;
    }

    private string[] ListGroups(string login, string dn) =>
    [
        .. options.GroupBases
            .SelectMany(root => link.TrySearchAll(root, LdapFilters.Fill(options.GroupFilter!, login, dn), GroupsMax)
                ?? throw new TooManyGroupsException(
                    $"{login} has more than {GroupsMax} groups in {root}, or more than the directory's size limit for "
                    + "the lookup account (SizeLimitExceeded)"))
            .Select(group => group.Dn),
    ];
}
