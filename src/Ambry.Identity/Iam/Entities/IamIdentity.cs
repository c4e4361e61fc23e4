namespace Ambry.Identity.Iam.Entities;

/// <summary>A user, group or role: an entity with identity policies.</summary>
internal abstract record IamIdentity : IamEntity
{
    public IReadOnlyList<InlinePolicy> InlinePolicies { get; init; } = [];

    public IReadOnlyList<string> AttachedPolicyIds { get; init; } = [];

    /// <summary>The managed policy that is the permissions boundary. A group has none.</summary>
    public string? BoundaryId { get; init; }

    /// <summary>
    /// True or null. A disabled user's keys sign nothing, and a disabled group's policies do not apply. The IAM API
    /// does not change it.
    /// </summary>
    public bool? IsDisabled { get; init; }

    internal override IEnumerable<string> References =>
        BoundaryId is null ? AttachedPolicyIds : AttachedPolicyIds.Append(BoundaryId);
}

internal sealed record InlinePolicy(string Name, PolicyDocument Document);
