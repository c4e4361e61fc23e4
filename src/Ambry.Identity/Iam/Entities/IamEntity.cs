using System.Text.Json.Serialization;

namespace Ambry.Identity.Iam.Entities;

/// <summary>
/// A user, group, role, managed policy or identity provider of one account. Entities refer to each other by unique id,
/// so a new entity with an old name inherits nothing. Immutable; the public properties are the stored format.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(IamUser), "user")]
[JsonDerivedType(typeof(IamGroup), "group")]
[JsonDerivedType(typeof(IamRole), "role")]
[JsonDerivedType(typeof(ManagedPolicy), "policy")]
[JsonDerivedType(typeof(OidcProvider), "oidc-provider")]
[JsonDerivedType(typeof(ExternalUser), "external-user")]
[JsonDerivedType(typeof(PolicyMapping), "policy-mapping")]
internal abstract record IamEntity
{
    public required string Id { get; init; }

    /// <summary>Unique within the account and the kind, ignoring case.</summary>
    public required string Name { get; init; }

    public required DateTimeOffset CreatedAt { get; init; }

    public string Path { get; init; } = "/";

    public IReadOnlyList<IamTag> Tags { get; init; } = [];

    /// <summary>The name of the access file that manages the entity; null if it was created through the API.</summary>
    public string? Source { get; init; }

    internal abstract EntityKind Kind { get; }

    /// <summary>The name for people to read.</summary>
    internal virtual string Label => Name;

    /// <summary>The ids of the groups and managed policies that the entity uses.</summary>
    internal virtual IEnumerable<string> References => [];
}

internal sealed record IamTag(string Key, string Value);
