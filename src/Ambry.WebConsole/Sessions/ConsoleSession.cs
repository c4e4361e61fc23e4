using Ambry.Identity.Sts;
using Ambry.S3.Auth;

namespace Ambry.WebConsole.Sessions;

/// <summary>A sign-in. It holds no right: each request looks its credential up again. Immutable.</summary>
/// <param name="Generation">The generation of the key of STS tokens at the sign-in; 0 for none.</param>
/// <param name="Serial">The number of the last revocation before the sign-in.</param>
internal sealed record ConsoleSession(S3Credential Credential, DateTimeOffset ExpiresAt, int Generation, long Serial)
{
    /// <summary>
    /// Must accompany the cookie. Browsers send cookies to every port of a host, so a page that the S3 listener
    /// serves counts as the same site.
    /// </summary>
    public string Token { get; init; } = Secrets.Create();

    /// <summary>
    /// Kept in the storage of the console's origin, which no other port can read or write. A page resumes only the
    /// session with this id, so a cookie that another port has set or seen is of no use.
    /// </summary>
    public string Id { get; init; } = Secrets.Create();

    /// <summary>Whether the sign-in passed a proxy, which may serve other pages in the console's origin.</summary>
    public bool IsProxied { get; init; }

    /// <summary>The value of the cookie, which opens the session's record.</summary>
    public string Cookie { get; init; } = "";

    /// <summary>Returns the session with the key's present rights; null if the key or the session has ended.</summary>
    /// <exception cref="IOException">The gateway's copy of the keys has expired.</exception>
    public async ValueTask<ConsoleSession?> RefreshAsync(
        ConsoleBackend backend, DateTimeOffset now, CancellationToken token) =>
        await backend.S3.RefreshAsync(Credential, token) is { } latest
        && now < ExpiresAt && !IsRevoked(backend.SessionKeys.State)
        && latest.Principal.UniqueId == Credential.Principal.UniqueId
            ? this with { Credential = latest }
            : null;

    /// <summary>Reads one object in place of the token. Any service worker of the origin sees a frame's URL.</summary>
    public static string TicketFor(string path, string token) => Secrets.Hash($"{Secrets.Hash(path)} {token}");

    public override string ToString() => $"{nameof(ConsoleSession)} {Credential.AccessKey}";

    private bool IsRevoked(SessionState? state)
    {
        string?[] sources = [Credential.AccessKey, Credential.Principal.AccountNumber, Credential.Principal.UniqueId];
        return state is not null && (state.Generation != Generation
            || sources.OfType<string>().Any(source => state.Revoked.GetValueOrDefault(source)?.Serial > Serial));
    }
}
