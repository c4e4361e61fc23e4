using System.Text;
using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;
using Ambry.Identity.Secrets;
using Ambry.S3.Auth;

namespace Ambry.Identity.Sts;

/// <summary>
/// Presigns URLs with sessions of their own. A session's secret signs one URL and never leaves the server, so the
/// signature confines it to that object and version, and no policy has to spell the key. It has its maker's present
/// rights. Links are not stored. Methods throw an IOException while the settings are unavailable. Immutable.
/// </summary>
internal sealed class ShareLinks(SessionKeys keys, S3Credential maker, DateTimeOffset now)
{
    public const int RevocationsOfIdentityMax = 100;
    private const int RevocationsOfAccountMax = 2_000;

    /// <summary>The keys of other sessions have no zero.</summary>
    private const string AccessKeyPrefix = SessionTokens.AccessKeyPrefix + "0";

    private const string Prefix = "link:";

    private string OfAccount => $"{Prefix}{maker.Principal.AccountNumber}:";

    private string OfIdentity => $"{OfAccount}{maker.Principal.UniqueId}:";

    private string OfKey => $"{OfIdentity}{maker.AccessKey}:";

    public static bool IsAccessKey(string text) => text.StartsWith(AccessKeyPrefix, StringComparison.Ordinal);

    public static bool IsLink(Session session) => session.Lineage.Keys.Any(name => Begins(name, Prefix));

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
            await RevokeAsync(source, token);
        }

        return source is not null;
    }

    /// <summary>Ends all links that the maker's access key has made.</summary>
    /// <exception cref="QueryException">Too many links are revoked.</exception>
    public ValueTask RevokeAllAsync(CancellationToken token) => RevokeAsync(OfKey, token);

    private static bool Begins(string name, string prefix) => name.StartsWith(prefix, StringComparison.Ordinal);

    private Session Start(byte[] key, int seconds) => maker.SessionToken is { } own
        ? SessionTokens.TryOpen(own, maker.AccessKey, key)
            ?? throw new QueryException(QueryErrors.InvalidClientTokenId, "Your session has ended.")
        : Session.Start(SessionKind.Caller, maker.Principal.Account, now, seconds) with
        {
            ParentKey = maker.AccessKey,
            ParentProof = SessionTokens.ProofOf(maker, key),
            OfServiceAccount = maker.Principal.IsServiceAccount ? true : null,
        };

    /// <summary>Users get at most half of the list, so that operators can always revoke.</summary>
    private async ValueTask RevokeAsync(string source, CancellationToken token)
    {
        (string, int)[] limits =
        [
            (OfIdentity, RevocationsOfIdentityMax),
            (OfAccount, RevocationsOfAccountMax),
            (Prefix, SessionStore.RevocationsMax / 2),
        ];
        if (!await new SessionStore(keys.Settings(), SecretSeal.None).TryRevokeWithinAsync(source, limits, now, token))
        {
            throw IamErrors.LimitExceeded("Too many links are revoked. Revoke all of yours, or ask an operator.");
        }

        await keys.ReadAsync(token);
    }
}
