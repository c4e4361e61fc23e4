using System.Security.Cryptography;
using System.Text;
using Ambry.Access;
using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.WebConsole.Endpoints;

/// <summary>Sign-in by access key and by OIDC, sign-out, and the description of a session. Thread safe.</summary>
internal sealed class SignInEndpoints(
    ConsoleSettings settings,
    SessionCookies cookies,
    IReadOnlyList<OidcClient> providers,
    AdminRelay admin,
    ConsoleMetrics metrics,
    ILoggerFactory logs)
{
    private const string FlowCookie = "oidc";

    private readonly SignInLimiter _limiter = new();
    private readonly ILogger _audit = logs.CreateLogger(AuditLog.Category);

    /// <summary>
    /// Any script of the origin can ask, so a caller without the token gets it only where nothing else is served. Other
    /// pages load <see cref="ResumeAsync"/>, or sign in again if the browser does not mark its navigations.
    /// </summary>
    public async Task DescribeAsync(ConsoleCall call)
    {
        HttpRequest request = call.Http.Request;
        bool HasToken(ConsoleSession one) => Secrets.AreEqual(one.Token, request.Headers[ConsoleCall.TokenHeader]);
        ConsoleSession? session = await cookies.FindAsync(
            call, request.Query.ContainsKey("id") ? one => SessionCookies.HasId(call, one) : HasToken);
        bool marksNavigations = ResponsePolicy.DestinationOf(request) is not null;
        if (session is not null && (HasToken(session) || !(marksNavigations || session.IsProxied)))
        {
            call.Session = session;
            await AnswerSessionAsync(call);
            return;
        }

        await call.AnswerAsync(new
        {
            Provider = providers is [var first, ..] ? first.Name : null,
            Providers = providers.Select(one => new { one.Id, one.Name }),
            CanResume = session is not null && marksNavigations,
        });
    }

    /// <summary>Sends the console's page to a new tab. No script can set the header that makes it a tab.</summary>
    public async Task ResumeAsync(ConsoleCall call) => await StaticFiles.SendPageAsync(
        call.Http,
        ResponsePolicy.DestinationOf(call.Http.Request) == "document"
            ? (await cookies.FindAsync(call, one => SessionCookies.HasId(call, one)))?.Token
            : null);

    public async Task SignInAsync(ConsoleCall call)
    {
        (string accessKey, string secretKey) = await call.ReadAsync<Keys>();
        Admit(call, accessKey);
        var claimed = new S3Credential("claimed", Encoding.UTF8.GetBytes(secretKey), Principal.Anonymous);
        S3Credential? found = await call.Backend.Credentials.FindAsync(accessKey, sessionToken: null, call.Aborted);
        if (!HaveSameSecret(claimed, found ?? claimed) || found is null || found.ExpiresAt <= call.Now)
        {
            // An unknown key may be a secret in the wrong field.
            NoteFailure(call, found is null ? "unknown or disabled key" : $"wrong secret or expiry of {accessKey}");
            throw new ConsoleException(
                StatusCodes.Status403Forbidden, "The access key or the secret key is wrong, disabled or expired.");
        }

        await AcceptAsync(call, found, accessKey, Secrets.Create());
        StoredPages.MarkBrowser(call.Http);
        await AnswerSessionAsync(call);
    }

    public Task SignOutAsync(ConsoleCall call)
    {
        cookies.End(call);
        call.Http.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }

    public async Task BeginOidcAsync(ConsoleCall call)
    {
        OidcClient client = RequireProvider(call.Http.Request.Query["provider"]);
        string verifier = client.CreateVerifier();
        Admit(call, verifier);
        try
        {
            string url = await client.BeginAsync(verifier, CallbackOf(call, client), call.Aborted);
            _limiter.Succeed(call.Origin.Address, verifier);
            call.Http.Response.Cookies.Append(
                SessionCookies.NameOf(call, FlowCookie), verifier, cookies.OptionsOf(call, SameSiteMode.Lax));
            StoredPages.MarkBrowser(call.Http);
            await call.AnswerAsync(new { Url = url, Id = IdOf(verifier) });
        }
        catch (IOException fault)
        {
            NoteFailure(call, fault.Message);
            throw new ConsoleException(
                StatusCodes.Status502BadGateway, "The identity provider is unusable. The server's log has the cause.");
        }
    }

    /// <summary>Sends the page with its token, or redirects to one that words the failure from its code.</summary>
    public async Task FinishOidcAsync(ConsoleCall call)
    {
        string name = SessionCookies.NameOf(call, FlowCookie);
        string? failure = "state";
        if (call.Http.Request.Cookies[name] is { } verifier
            && Secrets.AreEqual(OidcClient.StateOf(verifier), call.Http.Request.Query["state"]))
        {
            call.Http.Response.Cookies.Delete(name, cookies.OptionsOf(call, SameSiteMode.Lax));
            failure = await RedeemAsync(call, RequireProvider(OidcClient.ClientOf(verifier)), verifier);
        }

        if (failure is null && ResponsePolicy.DestinationOf(call.Http.Request) is null or "document")
        {
            await StaticFiles.SendPageAsync(call.Http, call.Session.Token);
            return;
        }

        call.Http.Response.Redirect(failure is null ? "../" : $"../#/?failed={failure}");
    }

    private static string IdOf(string verifier) => Secrets.Hash($"id {verifier}");

    private static bool HaveSameSecret(S3Credential one, S3Credential other) =>
        CryptographicOperations.FixedTimeEquals(one.HashSecret([]), other.HashSecret([]));

    private async Task<string?> RedeemAsync(ConsoleCall call, OidcClient client, string verifier)
    {
        IQueryCollection query = call.Http.Request.Query;
        Admit(call, verifier);
        try
        {
            string code = query["code"].FirstOrDefault()
                ?? throw new IOException($"the provider answered '{string.Concat($"{query["error"]}".Take(50))}'");
            var (id, access) = await client.RedeemAsync(code, verifier, CallbackOf(call, client), call.Aborted);
            S3Credential session = await (client.RoleArn is { } arn
                ? RoleSignIn.AssumeNoRoleAsync(call, arn, id, access, settings.SessionLife)
                : AssumeAsync(call, client, id, access));
            await AcceptAsync(call, session, verifier, IdOf(verifier));
            return null;
        }
        catch (Exception fault) when (fault is IOException or QueryException or ConsoleException)
        {
            NoteFailure(call, fault.Message);
            return fault is ConsoleException ? "role" : "provider";
        }
    }

    /// <summary>
    /// Some providers put the claims of scopes only into UserInfo. The ID token alone is the fall-back, and gives no
    /// more than it would at STS.
    /// </summary>
    private async Task<S3Credential> AssumeAsync(ConsoleCall call, OidcClient oidc, string idToken, string accessToken)
    {
        try
        {
            UserClaims? user = await oidc.FindClaimsAsync(accessToken, call.Aborted);
            return await RoleSignIn.AssumeAsync(call, idToken, user, oidc.Settings.Roles, settings.SessionLife);
        }
        catch (Exception fault) when (fault is IOException or QueryException)
        {
            Log.UserInfoUnused(_audit, fault.Message);
            return await RoleSignIn.AssumeAsync(call, idToken, user: null, oidc.Settings.Roles, settings.SessionLife);
        }
    }

    /// <param name="id">Null for the first.</param>
    private OidcClient RequireProvider(string? id) => providers.FirstOrDefault(one => id is null || one.Id == id)
        ?? throw new ConsoleException(StatusCodes.Status404NotFound, "No OIDC provider is configured.");

    private string CallbackOf(ConsoleCall call, OidcClient client) =>
        client.CallbackOf(settings.Url, $"{(call.Origin.IsSecure ? "https" : "http")}://{call.Http.Request.Host}");

    private void Admit(ConsoleCall call, string attempt)
    {
        if (!_limiter.TryBegin(call.Origin.Address, attempt, call.Now))
        {
            metrics.CountSignIn("limited");
            call.Http.Response.Headers.RetryAfter = $"{SignInLimiter.Window.TotalSeconds}";
            throw new ConsoleException(
                StatusCodes.Status429TooManyRequests, "Too many sign-ins have failed. Try again in a minute.");
        }
    }

    private async Task AcceptAsync(ConsoleCall call, S3Credential credential, string attempt, string id)
    {
        _limiter.Succeed(call.Origin.Address, attempt);
        await cookies.BeginAsync(call, credential, id);
        metrics.CountSignIn("accepted");
        await call.OnSignedIn();
        call.Backend.Credentials.NoteUse(credential, "console", call.Backend.Options.Gateway.Region, call.Now);
        Log.SignedIn(_audit, call.Caller.Arn ?? call.Caller.Name, $"{call.Origin.Address}", credential.AccessKey);
    }

    private void NoteFailure(ConsoleCall call, string cause)
    {
        metrics.CountSignIn("refused");
        Log.SignInFailed(_audit, $"{call.Origin.Address}", cause);
    }

    private Task AnswerSessionAsync(ConsoleCall call) => call.AnswerAsync(new
    {
        call.Session.Token,
        call.Session.Id,
        call.Session.ExpiresAt,
        call.Session.Credential.AccessKey,
        call.Caller.Name,
        call.Caller.Arn,
        call.Caller.AccountNumber,
        Kind = call.Caller.Kind.ToString(),
        IsRootAccount = call.Caller.Account == call.Backend.Options.Gateway.OwnerId,
        call.Backend.Options.Gateway.Region,
        S3Url = ShareEndpoint.FindPublicOrigin(call, settings),
        Operations = admin.ListAllowed(call),
    });

    private sealed record Keys(string AccessKey, string SecretKey)
    {
        public override string ToString() => nameof(Keys);
    }
}
