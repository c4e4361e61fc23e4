using System.Text;
using Ambry.Access;
using Ambry.Identity.External;
using Ambry.Identity.Iam;
using Ambry.Identity.Iam.Entities;
using Ambry.Identity.Query;
using Ambry.Identity.Secrets;
using Ambry.S3.Auth;

namespace Ambry.Identity.Sts;

/// <summary>
/// Presigns URLs with sessions of their own. A session's secret signs one URL and never leaves the server, so the
/// signature confines it to that object and version, and no policy has to spell the key. It has its maker's present
/// rights. Links are not stored. Methods throw an IOException while the settings are unavailable. Immutable.
/// </summary>
internal sealed class ShareLinks(SessionKeys keys, IamDirectory iam, S3Credential maker, DateTimeOffset now)
{
    public const int RevocationsOfIdentityMax = 100;
    private const int RevocationsOfAccountMax = 2_000;

    /// <summary>The keys of other sessions have no zero.</summary>
    private const string AccessKeyPrefix = SessionTokens.AccessKeyPrefix + "0";

    private const string Prefix = "link:";

    /// <summary>No access key has a space, so this name begins no other.</summary>
    private const string AnyKey = " all";

    public static readonly TimeSpan LifeMax = TimeSpan.FromDays(7);

    private string OfAccount => $"{Prefix}{maker.Principal.AccountNumber}:";

    private string OfIdentity => $"{OfAccount}{maker.Principal.UniqueId}:";

    /// <summary>A person's sign-ins count as one key, so that any of them can clear the others' revocations.</summary>
    private string OfKey => $"{OfIdentity}{(maker.SessionToken is null ? maker.AccessKey : " session")}:";

    public static bool IsAccessKey(string text) => text.StartsWith(AccessKeyPrefix, StringComparison.Ordinal);

    public static bool IsLink(Session session) => session.Lineage.Keys.Any(name => Begins(name, Prefix));

    /// <summary>
    /// The name by which all links of a link's identity are revoked. It follows from the name of the maker's key, so
    /// the links of earlier releases have it too.
    /// </summary>
    public static IEnumerable<KeyValuePair<string, long>> ListPersons(Session session) =>
        from source in session.Lineage
        where Begins(source.Key, Prefix) && source.Key.EndsWith(':')
        let key = session.ParentKey is { } own && source.Key.EndsWith($":{own}:", StringComparison.Ordinal)
            ? own
            : source.Key.Split(':')[^2]
        select KeyValuePair.Create(source.Key[..^(key.Length + 1)] + AnyKey, source.Value);

    /// <summary>
    /// When the maker's links end at the latest; null if they last their whole time. An external user's links outlast
    /// the sign-in as its keys do. A role has no person that could be checked later.
    /// </summary>
    public static DateTimeOffset? EndOf(S3Credential maker, IamDirectory iam)
    {
        Principal who = maker.Principal;
        return maker.SessionToken is null || iam.FindAccount(who.Account) is not { } account
            || account.FindById<ExternalUser>(who.UniqueId ?? "") is not { } user
            ? who.ExpiresAt
            : account.ExpiryOf(user, key: null) is var end && end < who.ExpiresAt ? who.ExpiresAt : end;
    }

    /// <summary>Returns the path and query of the link, and the access key of its session.</summary>
    /// <exception cref="QueryException">The maker's own session has ended, or is too large.</exception>
    public async ValueTask<(string Target, string AccessKey)> CreateAsync(
        UnsignedRequest request, int seconds, string region, CancellationToken token)
    {
        (SessionState state, byte[] key) = await keys.ReadForIssueAsync(token);
        string accessKey = AccessKeyPrefix + SessionTokens.NewAccessKey()[AccessKeyPrefix.Length..];
        Session session = Start(key, seconds);
        var lineage = session.Lineage.ToDictionary();
        Principal who = maker.Principal;
        string?[] sources = [accessKey, maker.AccessKey, who.AccountNumber, who.UniqueId, OfKey, OfKey + accessKey];
        foreach (string source in sources.OfType<string>())
        {
            lineage.TryAdd(source, state.Serial);
        }

        byte[] packed = SessionTokens.Pack(session with { Lineage = lineage });
        string text = packed.Length <= SessionTokens.PackedBytesMax
            ? SessionTokens.Seal(packed, accessKey, key, state.Generation)
            : throw new QueryException(QueryErrors.PackedPolicyTooLarge, "Your claims are too long for a link.");
        byte[] secret = Encoding.UTF8.GetBytes(SessionTokens.SecretOf(text, key));
        var signer = new OwnSignatures(new S3Credential(accessKey, secret, who) { SessionToken = text }, region, now);
        return (signer.Presign(request, seconds), accessKey);
    }

    /// <summary>Ends a link of the maker's identity. Returns false for any other token.</summary>
    /// <exception cref="QueryException">Too many links are revoked.</exception>
    public async ValueTask<bool> TryRevokeAsync(string accessKey, string sessionToken, CancellationToken token)
    {
        (_, byte[] key) = await keys.ReadForIssueAsync(token);
        string? source = SessionTokens.TryOpen(sessionToken, accessKey, key)?.Lineage.Keys
            .FirstOrDefault(name => Begins(name, OfIdentity) && name.EndsWith(accessKey, StringComparison.Ordinal));
        if (source is not null)
        {
            Require(await TryRevokeAsync(source, RevocationsOfIdentityMax, token));
        }

        return source is not null;
    }

    /// <summary>Ends all links of the maker's identity. A service account ends only its own.</summary>
    /// <exception cref="QueryException">Too many links are revoked.</exception>
    public async ValueTask RevokeAllAsync(CancellationToken token)
    {
        // This replaces the key's single revocations, and gateways of release 0.4.0 know only this name.
        bool isRevoked = await TryRevokeAsync(OfKey, RevocationsOfIdentityMax, token);
        Require(maker.Principal.IsServiceAccount
            ? isRevoked
            : await TryRevokeAsync(OfIdentity + AnyKey, RevocationsOfAccountMax, token));
    }

    private static bool Begins(string name, string prefix) => name.StartsWith(prefix, StringComparison.Ordinal);

    private static void Require(bool isRevoked)
    {
        if (!isRevoked)
        {
            throw IamErrors.LimitExceeded("Too many links are revoked. Revoke all of yours, or ask an operator.");
        }
    }

    private Session Start(byte[] key, int seconds)
    {
        var fresh = Session.Start(SessionKind.Caller, maker.Principal.Account, now, seconds);
        if (maker.SessionToken is not { } text)
        {
            return fresh with
            {
                ParentKey = maker.AccessKey,
                ParentProof = SessionTokens.ProofOf(maker, key),
                OfServiceAccount = maker.Principal.IsServiceAccount ? true : null,
            };
        }

        Session own = SessionTokens.TryOpen(text, maker.AccessKey, key)
            ?? throw new QueryException(QueryErrors.InvalidClientTokenId, "Your session has ended.");
        return own.Kind != SessionKind.External
            ? own
            : own with { ExpiresAt = EndOf(maker, iam) is { } end && end < fresh.ExpiresAt ? end : fresh.ExpiresAt };
    }

    /// <summary>Users get at most half of the list, so that operators can always revoke.</summary>
    private async ValueTask<bool> TryRevokeAsync(string source, int ofIdentityMax, CancellationToken token)
    {
        (string, int)[] limits =
        [
            (OfIdentity, ofIdentityMax),
            (OfAccount, RevocationsOfAccountMax),
            (Prefix, SessionStore.RevocationsMax / 2),
        ];
        var store = new SessionStore(keys.Settings(), SecretSeal.None);
        bool isRevoked = await store.TryRevokeWithinAsync(source, limits, now, token);
        await keys.ReadAsync(token);
        return isRevoked;
    }
}
