using System.Xml.Linq;
using Ambry.Identity.Ldap;
using Ambry.Identity.People;
using Ambry.S3.Auth;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Sessions;

/// <summary>Exchanges a directory's password at this gateway's STS, as any other client would. Stateless.</summary>
internal static class LdapSignIn
{
    public static bool IsOffered(ConsoleCall call) => call.Backend.Iam.Root.Providers.OfType<LdapOptions>().Any();

    /// <summary>Returns null for a wrong name or password, and without a directory.</summary>
    /// <exception cref="ConsoleException">The sign-in fails for another reason.</exception>
    public static async Task<S3Credential?> TryAsync(ConsoleCall call, string name, string password, TimeSpan life)
    {
        if (!IsOffered(call))
        {
            return null;
        }

        XElement answer = await RoleSignIn.CallStsAsync(call, user: null, new Dictionary<string, string?>
        {
            ["Action"] = LdapSessions.Action,
            ["LDAPUsername"] = name.Contains('#') ? PersonNames.ToDirectoryName(name) ?? name : name,
            ["LDAPPassword"] = password,
            ["DurationSeconds"] = $"{(int)life.TotalSeconds}",
        });
        return (RoleSignIn.Find(answer, "Code"), RoleSignIn.Find(answer, "Message") ?? "") switch
        {
            (null, _) => await RoleSignIn.FindSessionAsync(call, answer),
            ("MissingParameter" or "ValidationError", _) or (_, LdapSessions.WrongPassword) => null,
            ("AccessDenied" or "InvalidParameterValue", var why) =>
                throw new ConsoleException(StatusCodes.Status403Forbidden, why),
            ("Throttling", var why) => throw new ConsoleException(StatusCodes.Status429TooManyRequests, why),
            (_, var why) => throw new ConsoleException(StatusCodes.Status503ServiceUnavailable, why),
        };
    }
}
