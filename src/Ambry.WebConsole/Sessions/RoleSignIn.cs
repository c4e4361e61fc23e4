using System.Text;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Ambry.Gateway.Pipeline;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Oidc;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Ambry.WebConsole.Sessions;

/// <summary>Exchanges an ID token at this gateway's STS, as any other client would. Stateless.</summary>
internal static class RoleSignIn
{
    /// <summary>Returns a session of the first role that admits the token.</summary>
    /// <exception cref="ConsoleException">No role does; the message has the causes.</exception>
    public static async Task<S3Credential> AssumeAsync(
        ConsoleCall call, string idToken, UserClaims? user, IReadOnlyList<string> roles, TimeSpan lifeMax)
    {
        var causes = new List<string>();
        foreach (string name in roles)
        {
            if (FindRole(call.Backend.Iam, name) is not var (account, role))
            {
                causes.Add($"{name}: there is no such role");
                continue;
            }

            XElement answer = await CallStsAsync(call, user, new Dictionary<string, string?>
            {
                ["Action"] = "AssumeRoleWithWebIdentity",
                ["RoleArn"] = account.ArnOf(role),
                ["RoleSessionName"] = SessionNameOf(idToken),
                ["DurationSeconds"] = $"{Math.Min(role.MaxSessionSeconds, (int)lifeMax.TotalSeconds)}",
                ["WebIdentityToken"] = idToken,
            });
            if (await FindSessionAsync(call, answer) is { } credential)
            {
                return credential;
            }

            causes.Add(Find(answer, "Code") == "AccessDenied"
                ? $"{name}: {Find(answer, "Message")}"
                : throw new IOException($"{name}: {Find(answer, "Message")}"));
        }

        throw new ConsoleException(StatusCodes.Status403Forbidden, string.Join("; ", causes));
    }

    /// <summary>Returns a session of the user of a configured provider.</summary>
    /// <exception cref="ConsoleException">The user has no policy, or is disabled.</exception>
    public static async Task<S3Credential> AssumeNoRoleAsync(
        ConsoleCall call, string arn, string idToken, string accessToken, TimeSpan life)
    {
        XElement answer = await CallStsAsync(call, user: null, new Dictionary<string, string?>
        {
            ["Action"] = "AssumeRoleWithWebIdentity",
            ["RoleArn"] = arn,
            ["DurationSeconds"] = $"{(int)life.TotalSeconds}",
            ["WebIdentityToken"] = idToken,
            ["WebIdentityAccessToken"] = accessToken,
        });
        return await FindSessionAsync(call, answer) ?? throw Find(answer, "Code") switch
        {
            "AccessDenied" or "InvalidParameterValue" =>
                new ConsoleException(StatusCodes.Status403Forbidden, Find(answer, "Message")!),
            _ => (Exception)new IOException(Find(answer, "Message")),
        };
    }

    /// <summary>The text of an element of STS's response.</summary>
    public static string? Find(XElement answer, string element) =>
        answer.Descendants(answer.Name.Namespace + element).FirstOrDefault()?.Value;

    /// <summary>Null if the response is an error.</summary>
    public static ValueTask<S3Credential?> FindSessionAsync(ConsoleCall call, XElement answer) =>
        Find(answer, "AccessKeyId") is { } key
            ? call.Backend.Credentials.FindAsync(key, Find(answer, "SessionToken"), call.Aborted)
            : default;

    private static (IamAccount, IamRole)? FindRole(IamDirectory iam, string name) =>
        name.StartsWith("arn:", StringComparison.Ordinal) ? iam.FindByArn<IamRole>(name)
        : iam.FindAccount(iam.Root.Id) is { } root && root.Find<IamRole>(name) is { } role ? (root, role)
        : null;

    /// <summary>The name in logs, reduced to the characters that STS takes.</summary>
    private static string SessionNameOf(string idToken)
    {
        JsonObject claims = JsonObject.Create(WebToken.Parse(idToken).Claims)!;
        return WebPersons.ToPlainName($"{claims["preferred_username"] ?? claims["email"] ?? claims["sub"]}");
    }

    /// <summary>The request has the browser's address and transport, which trust policies may test.</summary>
    public static async Task<XElement> CallStsAsync(
        ConsoleCall call, UserClaims? user, Dictionary<string, string?> parameters)
    {
        using var answer = new MemoryStream();
        var http = new DefaultHttpContext { RequestAborted = call.Aborted };
        http.Connection.RemoteIpAddress = call.Http.Connection.RemoteIpAddress;
        http.Features.Set(user);
        http.Features.Set(call.Http.Features.Get<ITlsHandshakeFeature>());
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = "/";
        foreach (string header in (string[])["Host", "User-Agent", "X-Forwarded-Proto", .. ForwardingHeaders.Names])
        {
            http.Request.Headers[header] = call.Http.Request.Headers[header];
        }

        (http.Request.Method, http.Request.Path, http.Response.Body) = ("POST", "/", answer);
        http.Request.Body = new MemoryStream(Encoding.ASCII.GetBytes(QueryString.Create(parameters).Value![1..]));
        await call.Backend.Query.InvokeAsync(http);
        call.Aborted.ThrowIfCancellationRequested();
        return XElement.Parse(Encoding.UTF8.GetString(answer.ToArray()));
    }
}
