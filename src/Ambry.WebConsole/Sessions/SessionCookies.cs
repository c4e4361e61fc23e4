using Ambry.Configuration;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Sessions;

/// <summary>Begins, finds and ends the session of a browser. Thread safe.</summary>
internal sealed class SessionCookies(SessionTable sessions, ConsoleSettings settings, TimeProvider time)
{
    private static readonly TimeSpan StateLimit = TimeSpan.FromSeconds(3);

    /// <summary>Cookies ignore ports, so the name separates two servers on one host.</summary>
    public static string NameOf(ConsoleCall call, string kind = "session") =>
        $"ambry-{kind}-{call.Http.Request.Host.Port ?? 0}";

    public static bool HasId(ConsoleCall call, ConsoleSession session) =>
        Secrets.AreEqual(session.Id, call.Http.Request.Query["id"]);

    /// <summary>Without a path, a cookie belongs to the folder of the API, wherever a proxy has put it.</summary>
    public CookieOptions OptionsOf(ConsoleCall call, SameSiteMode sites = SameSiteMode.Strict) => new()
    {
        Path = null,
        HttpOnly = true,
        SameSite = sites,

        // The browser's own scheme counts, which differs from this connection's behind a proxy.
        Secure = (call.Http.Request.Headers.Origin.FirstOrDefault() ?? settings.Url?.AbsoluteUri)
            ?.StartsWith("https:", StringComparison.Ordinal) ?? call.Origin.IsSecure,
    };

    public async Task BeginAsync(ConsoleCall call, S3Credential credential, string id)
    {
        SessionState? state = await ReadStateAsync(call.Backend.SessionKeys);
        DateTimeOffset end = call.Now + settings.SessionLife;
        end = credential.ExpiresAt < end ? credential.ExpiresAt.Value : end;

        // Other tabs keep working if one signs in again with the same key.
        ConsoleSession? earlier = await FindAsync(
            call, one => HasId(call, one) && one.Credential.AccessKey == credential.AccessKey);
        call.Session = new ConsoleSession(credential, end, state?.Generation ?? 0, state?.Serial ?? 0)
        {
            Id = earlier?.Id ?? id,
            Token = earlier?.Token ?? Secrets.Create(),
            IsProxied = StoredPages.IsProxied(call.Http.Request),
        };
        CookiesOf(call).ForEach(sessions.Remove);
        call.Http.Response.Cookies.Append(NameOf(call), sessions.Add(call.Session, call.Now), OptionsOf(call));
    }

    /// <param name="isMeant">Requires the request's proof that it comes from the console's origin.</param>
    public async ValueTask<ConsoleSession?> FindAsync(ConsoleCall call, Func<ConsoleSession, bool> isMeant)
    {
        foreach (string cookie in CookiesOf(call))
        {
            if (sessions.Find(cookie) is { } known && isMeant(known))
            {
                if (await known.RefreshAsync(call.Backend, call.Now, call.Aborted) is { } session)
                {
                    return session;
                }

                sessions.Remove(cookie);
            }
        }

        return null;
    }

    public void End(ConsoleCall call)
    {
        CookiesOf(call).ForEach(sessions.Remove);
        call.Http.Response.Cookies.Delete(NameOf(call), OptionsOf(call));
    }

    private static List<string> CookiesOf(ConsoleCall call) =>
        [.. StoredPages.ReadCookies(call.Http.Request, NameOf(call) + "=")];

    private async Task<SessionState?> ReadStateAsync(SessionKeys keys)
    {
        using var limit = new CancellationTokenSource(StateLimit, time);
        try
        {
            return (await keys.ReadForIssueAsync(limit.Token)).State;
        }
        catch (Exception fault) when (fault is IOException or OperationCanceledException)
        {
            // The root must reach the health page during an outage. An outdated state only ends its session early.
            return keys.State;
        }
    }
}
