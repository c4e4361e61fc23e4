using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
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

    /// <summary>Reduces a name to the characters and the length that ARNs take.</summary>
    public static string ToPlainName(string name) =>
        string.Concat(name.Take(64).Select(c => char.IsAsciiLetterOrDigit(c) || "+=,.@-".Contains(c) ? c : '_'))
            .PadRight(2, '_');

    public static QueryException Disabled() => new(QueryErrors.AccessDenied, "This person is disabled in this store.");

    public static bool HasProvider(string person, IamDirectory iam) => person.Split('#')[0] is var name
        && iam.Accounts.Any(account => account.Find<OidcProvider>(name)?.Name == name
            || (name == ExternalIdentity.Ldap && account.Owner.Providers.Any(provider => provider.Id == name))
            || account.List<ExternalUser>().Any(user => OidcProvider.NameOf(user.Identity.Issuer) == name));

    /// <summary>The person's name in lineages and revocations.</summary>
    public static string SourceOf(string person) =>
        "web:" + Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(person)).AsSpan(0, 12));

    /// <summary>Empty unless the session is the first of a chain that a web identity started.</summary>
    public static IEnumerable<string> SourcesOf(Session session) =>
        session is { Claims: { } claims, ProviderArn: { } arn }
            ? NamingClaims.SelectMany(claim => claims.GetValueOrDefault(claim)?.Take(1) ?? []).Distinct()
                .Select(name => SourceOf($"{IamArn.TryParse(arn)!.Name}#{name}"))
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
