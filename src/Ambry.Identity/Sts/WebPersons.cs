using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Metadata;

namespace Ambry.Identity.Sts;

/// <summary>
/// People who come by OIDC and so have no record. Operators name one as PROVIDER#NAME, where the name is the value of a
/// claim. Methods throw an IOException while the settings are unavailable. Stateless.
/// </summary>
internal static class WebPersons
{
    private const string Prefix = "sts/disabled/";

    /// <summary>The console names a role session after these, so they are the names in the logs.</summary>
    private static readonly string[] NamingClaims = ["sub", "preferred_username", "email"];

    /// <summary>Returns the person as PROVIDER#NAME without a scheme; null if the text has another form.</summary>
    public static string? TryParse(string text) =>
        text.Split('#', 2) is [var url, { Length: > 0 and <= 512 } name] ? $"{OidcProvider.NameOf(url)}#{name}" : null;

    public static bool HasProvider(string person, IamDirectory iam) => person.Split('#')[0] is var name
        && iam.Accounts.Any(account => account.Find<OidcProvider>(name)?.Name == name);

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
        ISystemSettings settings, Session session, CancellationToken token)
    {
        foreach (string source in SourcesOf(session))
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
