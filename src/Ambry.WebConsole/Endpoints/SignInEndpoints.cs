using System.Security.Cryptography;
using System.Text;
using Ambry.Access;
using Ambry.Admin;
using Ambry.Configuration;
using Ambry.Identity.Accounts;
using Ambry.Identity.Oidc;
using Ambry.Identity.Query;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Ambry.WebConsole.Sessions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Ambry.WebConsole.Endpoints;

/// <summary>Sign-in by access key, LDAP and OIDC, sign-out, and the description of a session. Thread safe.</summary>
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
        bool IsShown(string token) => Secrets.AreEqual(token, request.Headers[ConsoleCall.TokenHeader]);
        ConsoleSession? session = await cookies.FindIfAvailableAsync(
            call, one => request.Query.ContainsKey("id") ? SessionCookies.HasId(call, one) : IsShown(one.Token));
        bool marksNavigations = ResponsePolicy.DestinationOf(request) is not null;
        if (session is not null && (IsShown(session.Token) || !(marksNavigations || session.IsProxied)))
        {
            call.Session = session;
            await AnswerSessionAsync(call);
            return;
        }

        await call.AnswerAsync(new
        {
            Provider = providers is [var first, ..] ? first.Name : null,
            Providers = providers.Select(one => new { one.Id, one.Name }),
            HasDirectory = LdapSignIn.IsOffered(call),
            CanResume = session is not null && marksNavigations,
        });
    }

    /// <summary>Sends the console's page to a new tab. No script can set the header that makes it a tab.</summary>
    public async Task ResumeAsync(ConsoleCall call) => await StaticFiles.SendPageAsync(
        call.Http,
        ResponsePolicy.DestinationOf(call.Http.Request) == "document"
            ? (await cookies.FindIfAvailableAsync(call, one => SessionCookies.HasId(call, one)))?.Token
            : null);

    public async Task SignInAsync(ConsoleCall call)
    {
        (string accessKey, string secretKey) = await call.ReadAsync<Keys>();
        Admit(call, accessKey);
        S3Credential? found = await FindKeyAsync(call, accessKey, secretKey);
        S3Credential? proven = HasSecret(found, secretKey) ? found

            // A user or a service account must not hide a person of the directory. A mistyped secret of an account,
            // such as the root's, stays here; that person signs in as ldap#NAME.
            : found?.Principal is { Kind: PrincipalKind.Account, IsServiceAccount: false } ? null
            : await AskDirectoryAsync(call, accessKey, secretKey);
        if (proven is null || proven.ExpiresAt <= call.Now)
        {
            // An unknown key may be a secret in the wrong field.
            NoteFailure(call, found is null ? "unknown or disabled key" : $"wrong secret or expiry of {accessKey}");
            string fields = LdapSignIn.IsOffered(call) ? "name or the password" : "access key or the secret key";
            throw new ConsoleException(StatusCodes.Status403Forbidden, $"The {fields} is wrong, disabled or expired.");
        }

        await AcceptAsync(call, proven, accessKey, Secrets.Create());
        StoredPages.MarkBrowser(call.Http);
        await AnswerSessionAsync(call);
    }

    /// <summary>The new secret ends all sessions of the key, this one too.</summary>
    public async Task ChangePasswordAsync(ConsoleCall call)
    {
        (string current, string next) = await call.ReadAsync<Passwords>();
        S3Credential own = MinioRelay.MayChangePassword(call)
            ? call.Session.Credential
            : throw new ConsoleException(StatusCodes.Status403Forbidden, "You may not change this password here.");
        Admit(call, own.AccessKey);
        if (!HasSecret(own, current))
        {
            NoteFailure(call, $"wrong secret of {own.AccessKey} for a new password");
            throw new ConsoleException(StatusCodes.Status403Forbidden, "The current password is wrong.");
        }

        _limiter.Succeed(call.Origin.Address, own.AccessKey, call.Origin.Claimed.Nearest);
        await MinioRelay.SetPasswordAsync(call, next);
    }

    public async Task SignOutAsync(ConsoleCall call)
    {
        await cookies.EndAsync(call);
        call.Http.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    public async Task BeginOidcAsync(ConsoleCall call)
    {
        OidcClient client = RequireProvider(call.Http.Request.Query["provider"]);
        string verifier = client.CreateVerifier();
        Admit(call, verifier);
        try
        {
            string url = await client.BeginAsync(verifier, CallbackOf(call, client), call.Aborted);
            _limiter.Succeed(call.Origin.Address, verifier, call.Origin.Claimed.Nearest);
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

    /// <summary>
    /// Sends the page with its token or with the store's refusal, or redirects to one that words the failure from its
    /// code. No text travels in the URL, where anybody could forge it.
    /// </summary>
    public async Task FinishOidcAsync(ConsoleCall call)
    {
        string name = SessionCookies.NameOf(call, FlowCookie);
        (string? failure, string? refusal) = ("state", null);
        bool IsMeant(string one) => Secrets.AreEqual(OidcClient.StateOf(one), call.Http.Request.Query["state"]);
        if (SessionCookies.Read(call, FlowCookie).FirstOrDefault(IsMeant) is { } verifier)
        {
            call.Http.Response.Cookies.Delete(name, cookies.OptionsOf(call, SameSiteMode.Lax));
            (failure, refusal) = await RedeemAsync(call, RequireProvider(OidcClient.ClientOf(verifier)), verifier);
        }

        if (failure is null or "role" && ResponsePolicy.DestinationOf(call.Http.Request) is null or "document")
        {
            await StaticFiles.SendPageAsync(call.Http, failure is null ? call.Session.Token : null, refusal);
            return;
        }

        call.Http.Response.Redirect(failure is null ? "../" : $"../#/?failed={failure}");
    }

    private static string IdOf(string verifier) => Secrets.Hash($"id {verifier}");

    private static bool HasSecret(S3Credential? key, string secretKey)
    {
        var claimed = new S3Credential("claimed", Encoding.UTF8.GetBytes(secretKey), Principal.Anonymous);
        return CryptographicOperations.FixedTimeEquals(claimed.HashSecret([]), (key ?? claimed).HashSecret([]))
            && key is not null;
    }

    /// <summary>Another gateway may have set the secret a moment ago.</summary>
    private static async Task<S3Credential?> FindKeyAsync(ConsoleCall call, string accessKey, string secretKey)
    {
        S3Credential? found = await call.Backend.Credentials.FindAsync(accessKey, sessionToken: null, call.Aborted);
        if (HasSecret(found, secretKey) || new NewCredential(accessKey, secretKey).Fault is not null)
        {
            return found;
        }

        await call.Backend.Access.ReadKeyAsync(accessKey, readAccountId: "", call.Aborted);
        return await call.Backend.Credentials.FindAsync(accessKey, sessionToken: null, call.Aborted);
    }

    private async Task<S3Credential?> AskDirectoryAsync(ConsoleCall call, string name, string password)
    {
        try
        {
            return await LdapSignIn.TryAsync(call, name, password, settings.SessionLife);
        }
        catch (ConsoleException refusal)
        {
            NoteFailure(call, refusal.Message);
            throw;
        }
    }

    /// <summary>Only a person whom the provider has confirmed gets the text of a refusal.</summary>
    private async Task<(string? Failure, string? Refusal)> RedeemAsync(
        ConsoleCall call, OidcClient client, string verifier)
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
            return default;
        }
        catch (Exception fault) when (fault is IOException or QueryException or ConsoleException)
        {
            NoteFailure(call, fault.Message);
            return fault is ConsoleException ? ("role", fault.Message) : ("provider", null);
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

    private string CallbackOf(ConsoleCall call, OidcClient client) => client.CallbackOf(settings.Url, call);

    private void Admit(ConsoleCall call, string attempt)
    {
        if (!_limiter.TryBegin(call.Origin.Address, attempt, call.Now, call.Origin.Claimed.Nearest))
        {
            metrics.CountSignIn("limited");
            call.Http.Response.Headers.RetryAfter = $"{SignInLimiter.Window.TotalSeconds}";
            throw new ConsoleException(
                StatusCodes.Status429TooManyRequests, "Too many sign-ins have failed. Try again in a minute.");
        }
    }

    private async Task AcceptAsync(ConsoleCall call, S3Credential credential, string attempt, string id)
    {
        await cookies.BeginAsync(call, credential, id);
        _limiter.Succeed(call.Origin.Address, attempt, call.Origin.Claimed.Nearest);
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

    private async Task AnswerSessionAsync(ConsoleCall call) => await call.AnswerAsync(new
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
        LinksEndAt = ShareEndpoint.EndOfLinks(call),
        Operations = admin.ListAllowed(call),
        IamActions = await RightsEndpoints.ListIamActionsAsync(call),
        MinioActions = MinioRelay.ListAllowed(call),
        OwnActions = MinioRelay.ListOwn(call),
        HasPassword = MinioRelay.MayChangePassword(call),
        MaySeeSignOn = SignOnEndpoints.MayRead(call),
        IsShared = cookies.IsShared(call.Session),
        Gateways = admin.ListGateways(call),
        call.Backend.HasPeers,
        call.Caller.External?.Login,
        HasDirectory = LdapSignIn.IsOffered(call),
    });

    private sealed record Passwords(string Current, string Next)
    {
        public override string ToString() => nameof(Passwords);
    }

    private sealed record Keys(string AccessKey, string SecretKey)
    {
        public override string ToString() => nameof(Keys);
    }
}
