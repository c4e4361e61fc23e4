using System.Text.Json.Serialization;

namespace Ambry.Identity.Sts;

/// <summary>
/// The content of a session token. It names the sources of the session's rights and holds none of them, so that changed
/// policies apply at once. Immutable. Layout: docs/formats.md, "Session tokens".
/// </summary>
internal sealed record Session
{
    public required SessionKind Kind { get; init; }

    public required DateTimeOffset IssuedAt { get; init; }

    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>The name of the role session or the federated user.</summary>
    public string? Name { get; init; }

    /// <summary>The long-lived access key at the start of the chain; null if a web identity started it.</summary>
    public string? ParentKey { get; init; }

    /// <summary>Separates the parent key from a later one with the same name.</summary>
    public string? ParentProof { get; init; }

    /// <summary>The canonical id of the account that the session acts in.</summary>
    public required string Account { get; init; }

    /// <summary>The unique id, so that a later role with the same name has no sessions.</summary>
    public string? RoleId { get; init; }

    /// <summary>The ARN of the OIDC provider whose token started the chain.</summary>
    public string? ProviderArn { get; init; }

    /// <summary>The unique id of that provider.</summary>
    public string? ProviderId { get; init; }

    /// <summary>The unique id of the root account's external user that started the chain.</summary>
    public string? ExternalId { get; init; }

    /// <summary>The revision of that user at the sign-in.</summary>
    public long? ExternalRevision { get; init; }

    /// <summary>The claims of the OIDC token. Only the first session of a chain has them.</summary>
    public IReadOnlyDictionary<string, string[]>? Claims { get; init; }

    public string? Policy { get; init; }

    /// <summary>The unique ids of the managed session policies.</summary>
    public IReadOnlyList<string>? PolicyIds { get; init; }

    public IReadOnlyDictionary<string, string>? Tags { get; init; }

    /// <summary>The tags that pass to the next session of a chain.</summary>
    public IReadOnlyList<string>? TransitiveTagKeys { get; init; }

    public string? SourceIdentity { get; init; }

    /// <summary>The number of sessions before this one in its chain.</summary>
    public int Depth { get; init; }

    /// <summary>
    /// The accounts, users, roles and access keys that the session stems from, each with the number of the last
    /// revocation before it joined the chain. A later revocation of any of them ends the session.
    /// </summary>
    public IReadOnlyDictionary<string, long> Lineage { get; init; } = new Dictionary<string, long>();

    /// <summary>
    /// True or null. It makes release 0.3.0 refuse the token, which would drop the service account's policy and expiry.
    /// </summary>
    public bool? OfServiceAccount { get; init; }

    /// <summary>
    /// The lineage, the maker of a share link, and the person that the claims name, who joined the chain at its start.
    /// </summary>
    public IEnumerable<KeyValuePair<string, long>> ListSources() => Lineage.Concat(ShareLinks.ListPersons(this)).Concat(
        WebPersons.SourcesOf(this).Select(person => KeyValuePair.Create(person, Lineage.Values.Min())));

    /// <summary>Uses whole seconds, as the response and aws:TokenIssueTime show them.</summary>
    public static Session Start(SessionKind kind, string account, DateTimeOffset now, int seconds)
    {
        var start = DateTimeOffset.FromUnixTimeSeconds(now.ToUnixTimeSeconds());
        return new Session { Kind = kind, Account = account, IssuedAt = start, ExpiresAt = start.AddSeconds(seconds) };
    }
}

[JsonConverter(typeof(JsonStringEnumConverter<SessionKind>))]
internal enum SessionKind
{
    /// <summary>From GetSessionToken: the caller itself, for a limited time.</summary>
    Caller,

    /// <summary>From AssumeRole or AssumeRoleWithWebIdentity.</summary>
    Role,

    /// <summary>From GetFederationToken.</summary>
    Federation,

    /// <summary>An external user itself. An earlier release refuses the token.</summary>
    External,
}
