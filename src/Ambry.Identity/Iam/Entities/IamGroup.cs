namespace Ambry.Identity.Iam.Entities;

/// <summary>A group. Its members are the users that list it, so its size does not affect a change.</summary>
internal sealed record IamGroup : IamIdentity
{
    internal override EntityKind Kind => EntityKind.Group;
}
