using System.Text;
using Ambry.Identity.Sts;
using Ambry.S3.Auth;

namespace Ambry.WebConsole.Sessions;

/// <summary>A <see cref="ConsoleSession"/> without the secret and the rights of its key. Immutable.</summary>
/// <param name="Proof">Changes when the key gets another secret or owner.</param>
internal sealed record StoredSession(
    string AccessKey,
    string? SessionToken,
    string Account,
    string Proof,
    DateTimeOffset ExpiresAt,
    int Generation,
    long Serial,
    string Token,
    string Id,
    bool IsProxied)
{
    public static StoredSession Of(ConsoleSession session) => new(
        session.Credential.AccessKey,
        session.Credential.SessionToken,
        session.Credential.Principal.Account,
        ProofOf(session.Credential, session.Token),
        session.ExpiresAt,
        session.Generation,
        session.Serial,
        session.Token,
        session.Id,
        session.IsProxied);

    /// <summary>Returns null if the session has ended for good.</summary>
    /// <exception cref="IOException">The gateway's copy of the keys has expired.</exception>
    public async ValueTask<ConsoleSession?> OpenAsync(ConsoleCall call)
    {
        if (await FindAsync(call) is { } session)
        {
            return session;
        }

        // The gateway of the sign-in may have known a newer key, user or state than this one.
        await call.Backend.SessionKeys.ReadAsync(call.Aborted);
        await call.Backend.ReadLatestAsync(AccessKey, Account, call.Aborted);
        return await FindAsync(call);
    }

    public override string ToString() => $"{nameof(StoredSession)} {AccessKey}";

    private static string ProofOf(S3Credential key, string token) =>
        SessionTokens.ProofOf(key, Encoding.UTF8.GetBytes(token));

    private async ValueTask<ConsoleSession?> FindAsync(ConsoleCall call)
    {
        if (await call.Backend.Credentials.FindAsync(AccessKey, SessionToken, call.Aborted) is not { } key
            || ProofOf(key, Token) != Proof)
        {
            return null;
        }

        var session = new ConsoleSession(key, ExpiresAt, Generation, Serial)
        {
            Token = Token,
            Id = Id,
            IsProxied = IsProxied,
        };
        return await session.RefreshAsync(call.Backend, call.Now, call.Aborted);
    }
}
