using System.Collections.ObjectModel;
using Ambry.Access.Policies;

namespace Ambry.Identity.Iam.Entities;

internal sealed record IamRole : IamIdentity
{
    public const int SessionSecondsDefault = 3600;

    public required PolicyDocument Trust { get; init; }

    /// <summary>The unique ids of the users and roles that the trust policy named when it was stored, by ARN.</summary>
    public IReadOnlyDictionary<string, string> TrustedIds { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    public int MaxSessionSeconds { get; init; } = SessionSecondsDefault;

    public string? Description { get; init; }

    internal override EntityKind Kind => EntityKind.Role;

    internal Policy TrustPolicy => Trust.Compile(PolicyKind.Trust).Bind(TrustedIds);
}
