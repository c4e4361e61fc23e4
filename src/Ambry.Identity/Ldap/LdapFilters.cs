using System.Text;
using System.Text.RegularExpressions;

namespace Ambry.Identity.Ldap;

/// <summary>Fills the operator's search filters (RFC 4515), where %s is a login name and %d a DN. Pure.</summary>
internal static partial class LdapFilters
{
    public const string Any = "(objectClass=*)";

    /// <summary>One pass replaces both, so that a placeholder inside a name stays text.</summary>
    public static string Fill(string filter, string login, string dn = "") =>
        Placeholder.Replace(filter, found => Escape(found.Value == "%s" ? login : dn));

    /// <summary>Matches the entries that the filter matches for some name.</summary>
    public static string ForAnybody(string filter) => LoginItem.Replace(
        filter,
        item => item.Groups["rule"].Length > 0
            ? $"({item.Groups["type"]}=*)"
            : $"({item.Groups["type"]}={item.Groups["before"].Value.TrimEnd('*')}*"
                + $"{item.Groups["after"].Value.TrimStart('*')})");

    /// <summary>The attributes that hold the login name, with the text around it. The usual ones come first.</summary>
    public static IEnumerable<(string Type, string Before, string After)> ListLogins(string filter) =>
        from item in LoginItem.Matches(filter)
        let type = item.Groups["type"].Value
        orderby type.ToLowerInvariant() is not ("uid" or "samaccountname")
        select (type, item.Groups["before"].Value, item.Groups["after"].Value);

    public static bool HasPlaceholder(string filter) => Placeholder.IsMatch(filter);

    public static bool IsEnclosed(string filter) =>
        filter is ['(', .., ')'] && filter.Count(c => c == '(') == filter.Count(c => c == ')');

    [GeneratedRegex("%[sd]")]
    private static partial Regex Placeholder { get; }

    [GeneratedRegex(@"\((?<type>[A-Za-z0-9.;-]+)(?<rule>[^()=]*)=(?<before>[^()]*)%s(?<after>[^()]*)\)")]
    private static partial Regex LoginItem { get; }

    private static string Escape(string text) => string.Concat(
        Encoding.UTF8.GetBytes(text).Select(b => char.IsAsciiLetterOrDigit((char)b) ? $"{(char)b}" : $"\\{b:x2}"));
}
