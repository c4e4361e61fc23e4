using Ambry.Configuration;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;
using Microsoft.AspNetCore.Http;

namespace Ambry.WebConsole.Sessions;

/// <summary>Begins, finds and ends the session of a browser. Thread safe.</summary>
internal sealed class SessionCookies(ConsoleSettings settings, TimeProvider time)
{
    public const int SessionsMax = 1_000;

    /// <summary>Each costs a read of the metadata store.</summary>
    private const int CookiesMax = 8;

    private static readonly TimeSpan StateLimit = TimeSpan.FromSeconds(3);

    private readonly SharedRecords<StoredSession> _sessions =
        new("console/session/", SessionsMax, time) { KeepsCopies = true };

    /// <summary>Counts the sessions that this process has served.</summary>
    public int Count => _sessions.Count;

    /// <summary>Cookies ignore ports, so the name separates two servers on one host.</summary>
    public static string NameOf(ConsoleCall call, string kind = "session") =>
        $"ambry-{kind}-{call.Http.Request.Host.Port ?? 0}";

    public static bool HasId(ConsoleCall call, StoredSession session) =>
        Secrets.AreEqual(session.Id, call.Http.Request.Query["id"]);

    /// <summary>Returns those of other ports last. A balancer may give each gateway its own port as Host.</summary>
    public static IEnumerable<string> Read(ConsoleCall call, string kind = "session") =>
        StoredPages.ReadCookies(call.Http.Request, NameOf(call, kind) + "=")
            .Concat(StoredPages.ReadCookies(call.Http.Request, $"ambry-{kind}-").Select(rest => rest.Split('=', 2)[^1]))
            .Distinct().Take(CookiesMax);

    public bool IsShared(ConsoleSession session) => _sessions.IsShared(session.Cookie);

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
        if (credential.ExpiresAt < end)
        {
            end = credential.ExpiresAt.Value;
        }

        // Other tabs keep working if one signs in again with the same key, or as the same person.
        ConsoleSession? earlier = await FindIfAvailableAsync(call, one => HasId(call, one));
        var same = earlier is not null && OwnerOf(earlier.Credential) == OwnerOf(credential) ? earlier : null;
        var session = new ConsoleSession(credential, end, state?.Generation ?? 0, state?.Serial ?? 0)
        {
            Id = same?.Id ?? id,
            Token = same?.Token ?? Secrets.Create(),
            IsProxied = StoredPages.IsProxied(call.Http.Request),
        };
        string? cookie = await _sessions.AddAsync(call.Backend.Settings, StoredSession.Of(session), credential, end);
        call.Session = session with { Cookie = cookie! };
        call.Http.Response.Cookies.Append(NameOf(call), cookie!, OptionsOf(call));
        if (earlier is not null)
        {
            await _sessions.TryRemoveAsync(call.Backend.Settings, earlier.Cookie);
        }
    }

    /// <param name="isMeant">Requires the request's proof that it comes from the console's origin.</param>
    /// <param name="showsHealth">Whether the request must work in an outage, which may hide a sign-out.</param>
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public async ValueTask<ConsoleSession?> FindAsync(
        ConsoleCall call, Func<StoredSession, bool> isMeant, bool showsHealth)
    {
        foreach (string cookie in Read(call))
        {
            if (await _sessions.FindAsync(call.Backend.Settings, cookie, showsHealth, call.Aborted) is { } known
                && isMeant(known))
            {
                if (await known.OpenAsync(call) is { } session)
                {
                    return session with { Cookie = cookie };
                }

                await _sessions.TryRemoveAsync(call.Backend.Settings, cookie);
            }
        }

        return null;
    }

    /// <summary>Returns null in an outage too, so that the root can sign in again.</summary>
    public async ValueTask<ConsoleSession?> FindIfAvailableAsync(ConsoleCall call, Func<StoredSession, bool> isMeant)
    {
        try
        {
            return await FindAsync(call, isMeant, showsHealth: true);
        }
        catch (IOException)
        {
            return null;
        }
    }

    public async Task EndAsync(ConsoleCall call)
    {
        call.Http.Response.Cookies.Delete(NameOf(call), OptionsOf(call));
        if (!await _sessions.TryRemoveAsync(call.Backend.Settings, call.Session.Cookie))
        {
            throw new ConsoleException(
                StatusCodes.Status503ServiceUnavailable,
                "This browser is signed out, but the store could not record it. A copy of its cookie stays valid.");
        }
    }

    private static (string?, string?) OwnerOf(S3Credential key) =>
        (key.Principal.UniqueId, key.SessionToken is null ? key.AccessKey : null);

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
