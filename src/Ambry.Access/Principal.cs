namespace Ambry.Access;

/// <summary>An authenticated caller. Immutable: created once per credential, not per request.</summary>
/// <param name="Account">The id that its buckets record as their owner; empty if it cannot own buckets.</param>
/// <param name="Name">For logs and audits.</param>
public sealed record Principal(PrincipalKind Kind, string Account, string Name)
{
    public static readonly Principal Anonymous = new(PrincipalKind.Anonymous, "", "anonymous");

    /// <summary>The permission level. Only operators have one.</summary>
    public OperatorRight Right { get; init; }

    /// <summary>The expiry time; null for never. The authenticating code checks it.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }
}
