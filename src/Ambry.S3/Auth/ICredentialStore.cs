using Ambry.Access;

namespace Ambry.S3.Auth;

/// <summary>
/// Looks up access keys and their owners. Called for every request, from any thread, so implementations serve from
/// memory whenever possible.
/// </summary>
public interface ICredentialStore : IPrincipalDirectory
{
    /// <summary>Null when there is no such key, or it is disabled.</summary>
    /// <param name="sessionToken">As sent, not yet verified; a session's secret may be derived from it. Null when
    /// absent.</param>
    ValueTask<S3Credential?> FindAsync(string accessKey, string? sessionToken, CancellationToken token);

    /// <summary>Null when no current owner has this canonical id.</summary>
    S3Owner? FindOwner(string id);

    /// <summary>Receives each credential that signed a request correctly. Must not block.</summary>
    void NoteUse(S3Credential credential, string service, string region, DateTimeOffset now)
    {
    }
}
