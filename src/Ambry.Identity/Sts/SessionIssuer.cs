using Ambry.Access;
using Ambry.Identity.Iam;
using Ambry.Identity.Query;
using Ambry.S3.Auth;
using Microsoft.Extensions.Logging;

namespace Ambry.Identity.Sts;

/// <summary>Turns one authorized request into credentials, under the key that was current when it began.</summary>
internal sealed class SessionIssuer
{
    /// <summary>Every link adds to the token's lineage.</summary>
    public const int ChainLengthMax = 16;

    private readonly QueryCall _call;
    private readonly SessionState _state;
    private readonly byte[] _key;
    private readonly ILogger _logger;

    private SessionIssuer(QueryCall call, SessionState state, byte[] key, ILogger logger)
    {
        (_call, _state, _key, _logger) = (call, state, key, logger);
        if (call.Credential is { SessionToken: { } token } credential)
        {
            // The gateway may have authenticated the caller just before it learned of a revocation.
            Session? session = SessionTokens.TryOpen(token, credential.AccessKey, key);
            Earlier = session is not null && !state.HasRevoked(session)
                ? session
                : throw new QueryException(
                    QueryErrors.InvalidClientTokenId, "The security token included in the request is invalid.");
        }
    }

    /// <summary>The caller's own session; null for a long-lived key or a web identity.</summary>
    public Session? Earlier { get; }

    /// <exception cref="IOException">The key of session tokens is unavailable.</exception>
    public static async ValueTask<SessionIssuer> BeginAsync(QueryCall call, SessionKeys keys, ILogger logger)
    {
        (SessionState state, byte[] key) = await keys.ReadForIssueAsync(call.Aborted);
        return new SessionIssuer(call, state, key, logger);
    }

    /// <summary>Returns the elements that all session responses share.</summary>
    /// <param name="caller">For the log.</param>
    /// <param name="sources">Further names whose revocation ends the session.</param>
    public QueryResult Issue(Session requested, IamAccount account, string caller, params string[] sources)
    {
        string accessKey = SessionTokens.NewAccessKey();
        Session session = Link(requested, account, [accessKey, .. sources]);
        byte[] packed = SessionTokens.Pack(session);
        int percent = (int)Math.Ceiling(100.0 * packed.Length / SessionTokens.PackedBytesMax);
        if (percent > 100)
        {
            throw new QueryException(
                QueryErrors.PackedPolicyTooLarge,
                $"Packed size of session policies, tags and claims consumes {percent}% of allotted space.");
        }

        string token = SessionTokens.Seal(packed, accessKey, _key, _state.Generation);
        Principal who = SessionPrincipals.Create(session, account, _call.Credential?.Principal)!;
        Log.SessionIssued(_logger, _call.RequestId, accessKey, who.Arn!, caller, session.ExpiresAt);
        var credentials = new QueryResult
        {
            { "AccessKeyId", accessKey },
            { "SecretAccessKey", SessionTokens.SecretOf(token, _key) },
            { "SessionToken", token },
            { "Expiration", session.ExpiresAt },
        };
        return new QueryResult
        {
            { "Credentials", credentials },
            { "AssumedRoleUser", session.Kind == SessionKind.Role ? Describe(who, "AssumedRoleId") : null },
            { "FederatedUser", session.Kind == SessionKind.Federation ? Describe(who, "FederatedUserId") : null },
            { "PackedPolicySize", session.Kind is SessionKind.Caller or SessionKind.External ? null : percent },
            { "SourceIdentity", session.SourceIdentity },
        };
    }

    private static QueryResult Describe(Principal who, string idName) =>
        new() { { idName, who.UniqueId }, { "Arn", who.Arn } };

    /// <summary>Ties the session to everything that it stems from.</summary>
    private Session Link(Session session, IamAccount account, string[] own)
    {
        S3Credential? parent = Earlier is null ? _call.Credential : null;
        var lineage = Earlier?.ListSources().ToDictionary() ?? [];
        string?[] sources =
        [
            .. own, account.Owner.Number, session.RoleId, session.ExternalId,
            parent?.AccessKey, parent?.Principal.AccountNumber, parent?.Principal.UniqueId,
        ];
        foreach (string source in sources.OfType<string>())
        {
            lineage.TryAdd(source, _state.Serial);
        }

        int depth = Earlier is null ? 0 : Earlier.Depth + 1;
        return depth >= ChainLengthMax
            ? throw new QueryException(QueryErrors.ValidationError, $"A chain has at most {ChainLengthMax} sessions.")
            : session with
            {
                Lineage = lineage,
                Depth = depth,
                ParentKey = parent?.AccessKey ?? Earlier?.ParentKey,
                ParentProof = parent is null ? Earlier?.ParentProof : SessionTokens.ProofOf(parent, _key),
                ProviderArn = session.ProviderArn ?? Earlier?.ProviderArn,
                ProviderId = session.ProviderId ?? Earlier?.ProviderId,
                ExternalId = session.ExternalId ?? Earlier?.ExternalId,
            };
    }
}
