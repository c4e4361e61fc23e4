using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Ldap;
using Ambry.Identity.Query;
using Ambry.Metadata;

namespace Ambry.Identity.Sts;

/// <summary>
/// People who come by OIDC or from a directory. Operators name one as PROVIDER#NAME, where the name is the value of a
/// claim, a login or a DN. Methods throw an IOException while the settings are unavailable. Stateless.
/// </summary>
internal static class WebPersons
{
    private const string Prefix = "sts/disabled/";

    /// <summary>The console names a role session after these, so they are the names in the logs.</summary>
    private static readonly string[] NamingClaims = ["sub", "preferred_username", "email"];

    /// <summary>Returns the person as PROVIDER#NAME without a scheme; null if the text has another form.</summary>
    public static string? TryParse(string text) => text.Split('#', 2) switch
    {
        [_, { Length: 0 or > 512 }] => null,
        [ExternalIdentity.Ldap, _] => text.ToLowerInvariant(),
        [var url, var name] => $"{OidcProvider.NameOf(url)}#{name}",
        _ => null,
    };

    /// <summary>
    /// Returns the result of <see cref="TryParse"/>, and then its usual form if that differs: a DN normalized, and a
    /// mail address in lower case. Empty if the text has another form.
    /// </summary>
    public static string[] SpellingsOf(string text)
    {
        if (TryParse(text) is not { } typed)
        {
            return [];
        }

        string[] parts = typed.Split('#', 2);
        string usual = parts[0] == ExternalIdentity.Ldap
            ? (DistinguishedNames.TryNormalize(parts[1]) ?? parts[1]).ToLowerInvariant()
            : parts[1].Contains('@') ? parts[1].ToLowerInvariant()
            : parts[1];
        return usual == parts[1] ? [typed] : [typed, $"{parts[0]}#{usual}"];
    }

    /// <summary>Drops the case, spaces around the name, and the slash with which some issuers end.</summary>
    /// <param name="person">From <see cref="TryParse"/>.</param>
    public static string ToLooseName(string person) =>
        $"{person.Split('#')[0].TrimEnd('/')}#{person.Split('#', 2)[1].Trim()}".ToUpperInvariant();

    /// <summary>Reduces a name to the characters and the length that ARNs take.</summary>
    public static string ToPlainName(string name) =>
        string.Concat(name.Take(64).Select(c => char.IsAsciiLetterOrDigit(c) || "+=,.@-".Contains(c) ? c : '_'))
            .PadRight(2, '_');

    public static QueryException Disabled() => new(QueryErrors.AccessDenied, "This person is disabled in this store.");

    /// <summary>The person's name in lineages and revocations.</summary>
    public static string SourceOf(string person) =>
        "web:" + Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(person)).AsSpan(0, 12));

    /// <summary>Empty unless the session is the first of a chain that a web identity started.</summary>
    public static IEnumerable<string> SourcesOf(Session session) =>
        session is { Claims: { } claims, ProviderArn: { } arn }
            ? NamingClaims.SelectMany(claim => claims.GetValueOrDefault(claim)?.Take(1) ?? [])
                .Select(name => $"{IamArn.TryParse(arn)!.Name}#{name}")
                .SelectMany(name => SpellingsOf(name).Prepend(name)).Distinct().Select(SourceOf)
            : [];

    public static string SettingOf(string person) => Prefix + SourceOf(person);

    public static async ValueTask<bool> IsDisabledAsync(
        ISystemSettings settings, IEnumerable<string> sources, CancellationToken token)
    {
        foreach (string source in sources)
        {
            if (await settings.FindAsync(Prefix + source, token) is not null)
            {
                return true;
            }
        }

        return false;
    }

    public static async ValueTask<IEnumerable<string>> ListDisabledAsync(
        ISystemSettings settings, CancellationToken token) =>
        (await settings.ListAsync(Prefix, token)).Select(setting => Encoding.UTF8.GetString(setting.Value.Span));
}
