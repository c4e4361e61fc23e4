namespace Ambry.Identity.Iam.Entities;

internal sealed record IamUser : IamIdentity
{
    public IReadOnlyList<string> GroupIds { get; init; } = [];

    /// <summary>An access key is valid only while the user lists it and the key's own record names the user.</summary>
    public IReadOnlyList<string> AccessKeys { get; init; } = [];

    /// <summary>Those of <see cref="AccessKeys"/> that the access file manages.</summary>
    public IReadOnlyList<string> FileKeys { get; init; } = [];

    internal override EntityKind Kind => EntityKind.User;

    internal override IEnumerable<string> References => base.References.Concat(GroupIds);
}
