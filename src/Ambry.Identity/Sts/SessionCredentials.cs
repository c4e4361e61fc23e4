using System.Text;
using Ambry.Access;
using Ambry.Access.Policies;
using Ambry.Identity.Accounts;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.S3.Auth;

namespace Ambry.Identity.Sts;

/// <summary>
/// Adds temporary credentials to a store of long-lived keys. A token is decrypted once; later requests only check that
/// the objects its rights came from are still the current ones. The cache is cleared when it is full. No credential
/// comes from an expired copy: the look-up throws <see cref="IOException"/> instead. Thread safe.
/// </summary>
internal sealed class SessionCredentials(
    ICredentialStore keys,
    IamDirectory directory,
    SessionKeys sessionKeys,
    AccessFollower access,
    long bytesMax = 32 * 1024 * 1024) : ICredentialStore
{
    public const int CachedMax = 4_096;

    private readonly WeighedCache<Cached> _cache = new(bytesMax, CachedMax);

    internal int CachedCount => _cache.Count;

    /// <summary>Returns an expired session too, so that the verifier can report ExpiredToken.</summary>
    public ValueTask<S3Credential?> FindAsync(string accessKey, string? sessionToken, CancellationToken token) =>
        string.IsNullOrEmpty(sessionToken) || !SessionTokens.IsAccessKey(accessKey)
            ? FindKeyAsync(accessKey, token)
            : FindSessionAsync(accessKey, sessionToken, token);

    /// <summary>
    /// Finds an authenticated caller again, with every revocation that any gateway has acknowledged. Call it after the
    /// caller's account has been read. Returns null if the credential is no longer valid.
    /// </summary>
    public async ValueTask<S3Credential?> FindLatestAsync(S3Credential known, CancellationToken token)
    {
        string? longLived = known.AccessKey;
        if (known.SessionToken is { } text)
        {
            await sessionKeys.ReadAsync(token);
            longLived = (await OpenAsync(known.AccessKey, text, token))?.ParentKey;
        }

        if (longLived is not null)
        {
            await access.ReadKeyAsync(longLived, known.Principal.Account, token);
        }

        // An operator may have imported another key under the same name.
        return await FindAsync(known.AccessKey, known.SessionToken, token) is { } latest
            && latest.HashSecret([]).AsSpan().SequenceEqual(known.HashSecret([]))
            && latest.Principal.Account == known.Principal.Account
                ? latest
                : null;
    }

    public S3Owner? FindOwner(string id) => keys.FindOwner(id);

    /// <summary>A request of a session is no use of the key that started it.</summary>
    public void NoteUse(S3Credential credential, string service, string region, DateTimeOffset now)
    {
        if (credential.SessionToken is null)
        {
            keys.NoteUse(credential, service, region, now);
        }
    }

    public Principal? FindPrincipal(string name) => keys.FindPrincipal(name);

    public (string Principal, string Cause)? FindRefused(string name, DateTimeOffset now) =>
        keys.FindRefused(name, now);

    public Policy? FindTrustPolicy(string roleArn) => keys.FindTrustPolicy(roleArn);

    public IEnumerable<string> ListPrincipals() => keys.ListPrincipals();

    private async ValueTask<S3Credential?> FindKeyAsync(string accessKey, CancellationToken token)
    {
        await access.RequireKeyAsync(accessKey, token);
        return await keys.FindAsync(accessKey, sessionToken: null, token);
    }

    private async ValueTask<S3Credential?> FindSessionAsync(string accessKey, string text, CancellationToken token)
    {
        await access.RequireAsync(token);
        if (access.IsBlocked(accessKey))
        {
            return null;
        }

        if (_cache.Find(accessKey) is { } known && known.Credential.SessionToken == text)
        {
            await access.RequireAccountAsync(known.Account.Id, token);
            await access.RequireAccountAsync(known.ProviderAccount?.Id, token);
            if (IsCurrent(known, await FindParentAsync(known.ParentKey, token)))
            {
                return known.Credential;
            }
        }

        if (await OpenAsync(accessKey, text, token) is not { } opened)
        {
            return null;
        }

        return _cache.Set(accessKey, opened, opened.Credential.Measure() + (opened.Parent?.Measure() ?? 0)).Credential;
    }

    private ValueTask<S3Credential?> FindParentAsync(string? parentKey, CancellationToken token) =>
        parentKey is null ? default : FindKeyAsync(parentKey, token);

    private bool IsCurrent(Cached known, S3Credential? parent) =>
        ReferenceEquals(known.Parent, parent) && known.StateStamp == sessionKeys.State?.Stamp
        && IsCurrent(known.Account) && (known.ProviderAccount is not { } other || IsCurrent(other))
        && (known.External is not { } user || !directory.Outdated.Contains(user));

    private bool IsCurrent(AccountStamp account) =>
        directory.FindAccount(account.Id)?.Stamp == account.Stamp && !directory.IsDisabled(account.Id);

    private async ValueTask<Cached?> OpenAsync(string accessKey, string text, CancellationToken token)
    {
        // Another gateway may have created the key a moment ago.
        if (SessionTokens.GenerationOf(text) > (sessionKeys.State?.Generation ?? 0))
        {
            await sessionKeys.ReadAsync(token);
        }

        if (sessionKeys.State is not { } state || sessionKeys.TryOpenKey(state) is not { } key
            || SessionTokens.TryOpen(text, accessKey, key) is not { } session || state.HasRevoked(session))
        {
            return null;
        }

        await access.RequireAccountAsync(session.Account, token);
        if (IamArn.TryParse(session.ProviderArn ?? "") is { } providerArn)
        {
            await access.RequireAccountAsync(directory.FindAccountByNumber(providerArn.Account)?.Owner.Id, token);
        }

        IamAccount? root = null;
        if (session.ExternalId is { } id && (root = await AdmitExternalAsync(id, session, token)) is null)
        {
            return null;
        }

        S3Credential? parent = await FindParentAsync(session.ParentKey, token);
        var provider = session.ProviderArn is { } arn ? directory.FindByArn<OidcProvider>(arn) : null;
        if (session.ParentProof != (parent is null ? null : SessionTokens.ProofOf(parent, key))
            || session.ProviderId != provider?.Entity.Id
            || directory.IsDisabled(session.Account)
            || (provider is { Account.Owner.Id: var providing } && directory.IsDisabled(providing))
            || directory.FindAccount(session.Account) is not { } account
            || SessionPrincipals.Create(session, account, parent?.Principal) is not { } who)
        {
            return null;
        }

        byte[] secret = Encoding.UTF8.GetBytes(SessionTokens.SecretOf(text, key));
        return new Cached(
            new S3Credential(accessKey, secret, who) { SessionToken = text },
            session.ParentKey,
            parent,
            state.Stamp,
            AccountStamp.Of(account),
            (root ?? provider?.Account) is { } owner ? AccountStamp.Of(owner) : null,
            root?.FindById<ExternalUser>(session.ExternalId!));
    }

    /// <summary>Returns the root account if it admits the user, whom another gateway may just have stored.</summary>
    private async ValueTask<IamAccount?> AdmitExternalAsync(string id, Session session, CancellationToken token)
    {
        await access.RequireAccountAsync(directory.Root.Id, token);
        IamAccount root = directory.FindAccount(directory.Root.Id)!;
        if (root.FindById<ExternalUser>(id) is not { } known || known.Revision < session.ExternalRevision)
        {
            root = await directory.FindCache(root.Owner.Id)!.ReadAsync(sessionKeys.Settings(), token);
        }

        return root.FindById<ExternalUser>(id) is { } user
            && KeyStates.OfOwner(directory, root.Owner.Id, user) == KeyState.Enabled
                ? root
                : null;
    }

    /// <summary>A credential with everything that it was derived from.</summary>
    private sealed record Cached(
        S3Credential Credential,
        string? ParentKey,
        S3Credential? Parent,
        object StateStamp,
        AccountStamp Account,
        AccountStamp? ProviderAccount,
        ExternalUser? External);

    private sealed record AccountStamp(string Id, object Stamp)
    {
        public static AccountStamp Of(IamAccount account) => new(account.Owner.Id, account.Stamp);
    }
}
