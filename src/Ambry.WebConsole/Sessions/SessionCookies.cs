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

    public async Task BeginAsync(ConsoleCall call, S3Credential credential)
    {
        SessionState? state = await ReadStateAsync(call.Backend.SessionKeys);
        DateTimeOffset end = call.Now + settings.SessionLife;
        end = credential.ExpiresAt < end ? credential.ExpiresAt.Value : end;
        call.Session = new ConsoleSession(credential, end, state?.Generation ?? 0, state?.Serial ?? 0);
        sessions.Remove(CookieOf(call));
        call.Http.Response.Cookies.Append(NameOf(call), sessions.Add(call.Session, call.Now), OptionsOf(call));
    }

    public async ValueTask<ConsoleSession?> FindAsync(ConsoleCall call)
    {
        if (sessions.Find(CookieOf(call)) is { } known
            && await known.RefreshAsync(call.Backend, call.Now, call.Aborted) is { } session)
        {
            return session;
        }

        sessions.Remove(CookieOf(call));
        return null;
    }

    public void End(ConsoleCall call)
    {
        sessions.Remove(CookieOf(call));
        call.Http.Response.Cookies.Delete(NameOf(call), OptionsOf(call));
    }

    private static string CookieOf(ConsoleCall call) => call.Http.Request.Cookies[NameOf(call)] ?? "";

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
