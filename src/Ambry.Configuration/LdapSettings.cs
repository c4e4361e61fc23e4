using Ambry.Identity.Ldap;

namespace Ambry.Configuration;

/// <summary>The configuration keys of the directory. An unusable combination is a warning.</summary>
internal static class LdapSettings
{
    public static readonly SettingsKey<IReadOnlyList<string>> ServersKey = SettingsKeys.TextList(
        "ldap.servers", "`HOST[:PORT]`", "The servers of one [LDAP directory](ldap.md), tried in turn.");

    public static readonly SettingsKey<bool> SrvKey = SettingsKeys.Switch(
        "ldap.srv", false, "Takes `ldap.servers` as names of SRV records, such as `_ldap._tcp.example.org`.");

    public static readonly SettingsKey<LdapTransport> TransportKey = SettingsKeys.Choice(
        "ldap.transport", LdapTransport.Tls, "The default port is 636 for `tls`, and otherwise 389.");

    public static readonly SettingsKey<bool> SkipVerifyKey = SettingsKeys.Switch(
        "ldap.skipVerify", false, "Accepts any certificate of the directory. Prefer `outbound.authorities`.");

    public static readonly SettingsKey<string> BindDnKey = SettingsKeys.Text(
        "ldap.bindDn", null, "a DN, or `USER@DOMAIN`", "The account that looks up people and groups.");

    public static readonly SettingsKey<string> BindPasswordKey = SettingsKeys.Text(
        "ldap.bindPassword", null, "a password", "Of that account. Without one, look-ups are anonymous.") with
    {
        IsSecret = true,
    };

    public static readonly SettingsKey<string> BindPasswordFileKey = SettingsKeys.Text(
        "ldap.bindPasswordFile", null, "a file", "Holds that password instead, and is read for each connection.");

    public static readonly SettingsKey<string> UserBaseKey = SettingsKeys.Text(
        "ldap.userBase", null, "DNs, separated by `;`", "The subtrees that hold people.");

    public static readonly SettingsKey<string> UserFilterKey = SettingsKeys.Text(
        "ldap.userFilter", null, "a filter such as `(uid=%s)`", "Finds a person by the login name `%s`.");

    public static readonly SettingsKey<string> GroupBaseKey = SettingsKeys.Text(
        "ldap.groupBase", null, "DNs, separated by `;`", "The subtrees that hold groups.");

    public static readonly SettingsKey<string> GroupFilterKey = SettingsKeys.Text(
        "ldap.groupFilter", null, "a filter such as `(member=%d)`", "Finds the groups of the DN `%d` or name `%s`.");

    public static readonly SettingsKey<TimeSpan> CheckIntervalKey = SettingsKeys.Duration(
        "ldap.checkInterval", "5m", "1s", "1d", "The pause between two checks of the people who have signed in.");

    public static readonly SettingsKey<TimeSpan> TimeoutKey = SettingsKeys.Duration(
        "ldap.timeout", "10s", "1s", "5m", "The longest wait for a connection to the directory, or for one answer.");

    /// <summary>Empty without a directory.</summary>
    public static IReadOnlyList<LdapOptions> Read(SettingsReader settings)
    {
        var options = new LdapOptions
        {
            Servers = settings.Get(ServersKey)!,
            UsesSrv = settings.Get(SrvKey),
            Transport = settings.Get(TransportKey),
            SkipsVerification = settings.Get(SkipVerifyKey),
            BindDn = settings.Get(BindDnKey),
            BindPassword = settings.Get(BindPasswordKey),
            BindPasswordFile = settings.GetPath(BindPasswordFileKey),
            UserBases = Split(settings.Get(UserBaseKey)),
            UserFilter = settings.Get(UserFilterKey) ?? "",
            GroupBases = Split(settings.Get(GroupBaseKey)),
            GroupFilter = settings.Get(GroupFilterKey),
            CheckInterval = settings.Get(CheckIntervalKey),
            Timeout = settings.Get(TimeoutKey),
        };
        if (settings.IsGiven("ldap") && FindFault(options) is var (key, rule))
        {
            string name = (settings.Has(key.Name) ? null : MinioLdapVariables.FindName(settings, key))
                ?? settings.NameOf(key);
            options = options with { Fault = $"{name} must be {rule}" };
            settings.Warnings.Add($"nobody can sign in by LDAP: {options.Fault}.");
        }

        return options.Servers.Count > 0 ? [options] : [];
    }

    private static string[] Split(string? bases) =>
        bases?.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    private static bool AreNames(IReadOnlyList<string> bases) =>
        bases.Count > 0 && bases.All(name => DistinguishedNames.TryNormalize(name) is not null);

    /// <summary>Half a group search is refused too, because a group's policy may hold a Deny.</summary>
    private static (SettingsKey Key, string Rule)? FindFault(LdapOptions options) => options switch
    {
        _ when options.Servers.Count == 0 || options.Servers.Any(one => options.TryParseServer(one) is null) =>
            (ServersKey, "HOST or HOST:PORT, without a scheme"),
        { BindDn: null } when (options.BindPassword ?? options.BindPasswordFile) is not null =>
            (BindDnKey, "set beside its password"),
        _ when !AreNames(options.UserBases) => (UserBaseKey, "a DN such as ou=people,dc=example,dc=org"),
        _ when !LdapFilters.IsEnclosed(options.UserFilter) || !LdapFilters.ListLogins(options.UserFilter).Any()
            || options.UserFilter.Contains("%d", StringComparison.Ordinal) =>
            (UserFilterKey, "a filter with %s, such as (uid=%s)"),
        { GroupFilter: null, GroupBases: [] } => null,
        _ when !AreNames(options.GroupBases) => (GroupBaseKey, "a DN such as ou=groups,dc=example,dc=org"),
        { GroupFilter: { } filter } when LdapFilters.IsEnclosed(filter) && LdapFilters.HasPlaceholder(filter) => null,
        _ => (GroupFilterKey, "a filter with %d or %s, such as (member=%d)"),
    };
}
