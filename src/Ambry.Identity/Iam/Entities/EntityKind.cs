using System.Security.Cryptography;

namespace Ambry.Identity.Iam.Entities;

/// <summary>A type of IAM entity with its limits, which are AWS's highest quotas. Immutable.</summary>
/// <param name="Word">The resource type in ARNs.</param>
/// <param name="Title">The word in the names of actions and parameters.</param>
/// <param name="CountMax">Per account.</param>
/// <param name="InlineSizeMax">The size of all inline policies of one entity, without white space.</param>
internal sealed record EntityKind(
    string Word, string Title, string IdPrefix, int NameLengthMax, int CountMax, int InlineSizeMax)
{
    public static readonly EntityKind User = new("user", "User", "AIDA", 64, 5000, 2048);
    public static readonly EntityKind Group = new("group", "Group", "AGPA", 128, 500, 5120);
    public static readonly EntityKind Role = new("role", "Role", "AROA", 64, 5000, 10_240);
    public static readonly EntityKind Policy = new("policy", "Policy", "ANPA", 128, 5000, 0);
    public static readonly EntityKind Provider = new("oidc-provider", "OpenIDConnectProvider", "AOPA", 255, 700, 0);
    public static readonly EntityKind External = new("external-user", "ExternalUser", "AXUA", 32, 10_000, 0);
    public static readonly EntityKind Mapping = new("policy-mapping", "PolicyMapping", "AXMA", 32, 10_000, 0);

    /// <summary>The kinds that an ARN can name.</summary>
    public static readonly IReadOnlyList<EntityKind> All = [User, Group, Role, Policy, Provider, External];

    /// <summary>The kinds that have identity policies.</summary>
    public static readonly IReadOnlyList<EntityKind> Identities = [User, Group, Role];

    public string Plural => Title == "Policy" ? "Policies" : Title + "s";

    public static EntityKind Of<T>()
        where T : IamEntity =>
        typeof(T) == typeof(IamUser) ? User
        : typeof(T) == typeof(IamGroup) ? Group
        : typeof(T) == typeof(IamRole) ? Role
        : typeof(T) == typeof(ManagedPolicy) ? Policy
        : typeof(T) == typeof(OidcProvider) ? Provider
        : typeof(T) == typeof(ExternalUser) ? External
        : typeof(T) == typeof(PolicyMapping) ? Mapping
        : throw new ArgumentException($"{typeof(T).Name} is not one kind of entity.");

    /// <summary>An id of AWS's form with 85 random bits.</summary>
    public string NewId() => IdPrefix + RandomNumberGenerator.GetString("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567", 17);
}
