using System.Collections.ObjectModel;
using Ambry.Access.Acls;
using Ambry.Access.Policies;

namespace Ambry.Access;

/// <summary>An authenticated caller. Immutable: created once per credential, not per request.</summary>
/// <param name="Account">The id that its buckets record as their owner; empty if it cannot own buckets.</param>
/// <param name="Name">For logs and audits; a user's aws:username.</param>
public sealed record Principal(PrincipalKind Kind, string Account, string Name)
{
    public static readonly Principal Anonymous =
        new(PrincipalKind.Anonymous, "", "anonymous") { UniqueId = "anonymous" };

    /// <summary>The name of the service that writes server access logs. Inventories come from another one.</summary>
    public const string LoggingService = "logging.s3.amazonaws.com";

    private static readonly HashSet<string> OwnNames = new(
        ["root", "admin", "local", "anonymous", "lifecycle", "s3.amazonaws.com", LoggingService],
        StringComparer.OrdinalIgnoreCase);

    /// <summary>The permission level. Only operators have one.</summary>
    public OperatorRight Right { get; init; }

    /// <summary>
    /// Set for an operator whose right stands for an "admin:" action of this user. Such a caller reaches only the root
    /// account's people, and no account.
    /// </summary>
    public Principal? Administrator { get; init; }

    /// <summary>The expiry time; null for never. The authenticating code checks it.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The start of a session; null for a long-lived key.</summary>
    public DateTimeOffset? IssuedAt { get; init; }

    /// <summary>The 12 digits by which policies name the account.</summary>
    public string? AccountNumber { get; init; }

    /// <summary>Above 0 if a removed account had the same id or number, and then above that account's.</summary>
    public int AccountGeneration { get; init; }

    /// <summary>The ARN of the account root, the user, the session or the identity provider.</summary>
    public string? Arn
    {
        get => field ?? (Kind == PrincipalKind.Account && AccountNumber is { } number ? Arns.RootOf(number) : null);
        init;
    }

    /// <summary>The value of aws:userid.</summary>
    public string? UniqueId
    {
        get => field ?? (Kind == PrincipalKind.Account ? AccountNumber : null);
        init;
    }

    /// <summary>The ARN of a session's role, or of the caller of GetFederationToken.</summary>
    public string? IssuerArn { get; init; }

    /// <summary>The unique id of the issuer, unless <see cref="UniqueId"/> begins with it.</summary>
    public string? IssuerId { get; init; }

    /// <summary>The caller at the start of a session's chain; null for a long-lived key.</summary>
    public CallerId? StartedBy { get; init; }

    /// <summary>The long-lived key at the start of a session's chain.</summary>
    public string? ParentKey { get; init; }

    /// <summary>The identity policies, including those of groups.</summary>
    public IReadOnlyList<NamedPolicy> Policies { get; init; } = [];

    public NamedPolicy? Boundary { get; init; }

    /// <summary>Null leaves a role session its role's rights, and a federated user none.</summary>
    public IReadOnlyList<NamedPolicy>? SessionPolicies { get; init; }

    public IReadOnlyDictionary<string, string> Tags { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Further condition keys, such as the claims of an identity provider.</summary>
    public ConditionValues Keys { get; init; } = ConditionValues.Empty;

    /// <summary>
    /// Whether the key is a MinIO service account. It has its parent's identity, and <see cref="SessionPolicies"/> is
    /// its own policy.
    /// </summary>
    public bool IsServiceAccount { get; init; }

    /// <summary>
    /// Set for the sessions and keys of an external user. Its kind is User, and its name is PROVIDER#LOGIN, which no
    /// IAM user can have.
    /// </summary>
    public ExternalName? External { get; init; }

    /// <summary>
    /// Whether MinIO's wider rules apply to the caller: every set of policies that limits it has one that is read as
    /// MinIO reads it. So a caller cannot gain rights by choosing such a session policy.
    /// </summary>
    public bool HasMinioPolicy => Boundary is null && !IsUnlimitedAccount
        && (Kind == PrincipalKind.Account || Policies.Any(named => named.Policy.IsMinio))
        && SessionPolicies?.Any(named => named.Policy.IsMinio) != false;

    /// <summary>Whether the principal is an account or an identity in one.</summary>
    public bool IsOfAccount =>
        Kind is PrincipalKind.Account or PrincipalKind.User or PrincipalKind.RoleSession or PrincipalKind.FederatedUser;

    /// <summary>The id under which ACLs name the caller.</summary>
    public string CanonicalId => IsOfAccount ? Account : Acl.AnonymousOwner;

    /// <summary>
    /// The name in access records. It is the ARN where a chosen name could pass for another caller: for a federated
    /// user, which names itself, and for a user that is named like the root, an operator or the server.
    /// </summary>
    public string LogName =>
        Kind == PrincipalKind.FederatedUser || (Kind == PrincipalKind.User && OwnNames.Contains(Name))
            ? Arn ?? Name
            : Name;

    /// <summary>Whether the principal is an account that no policy of its own limits.</summary>
    public bool IsUnlimitedAccount =>
        Kind == PrincipalKind.Account && SessionPolicies is null && Boundary is null && Policies.Count == 0;

    /// <summary>About the bytes on the heap of what a session or service account adds to its user or role.</summary>
    public long Measure() => (SessionPolicies?.Sum(named => HeapSize.Of(named.Policy.Text)) ?? 0)
        + (IssuedAt is null ? 0 : Keys.Measure() + Tags.Sum(tag => 48 + HeapSize.Of(tag.Key) + HeapSize.Of(tag.Value)));
}
