using Ambry.Identity.External;

namespace Ambry.Identity.Iam.Entities;

/// <summary>The policies that are attached to a user or group of the directory, in the root account.</summary>
internal sealed record PolicyMapping : IamIdentity
{
    /// <summary>Normalized; its case does not count.</summary>
    public required string Dn { get; init; }

    public required bool IsGroup { get; init; }

    internal override EntityKind Kind => EntityKind.Mapping;

    internal override string Label => $"{(IsGroup ? "group" : "user")} {Dn}";

    public static string NameOf(string dn, bool isGroup) =>
        ExternalIdentity.KeyOf(isGroup ? "group" : "user", dn.ToUpperInvariant());

    public static PolicyMapping Create(string dn, bool isGroup, DateTimeOffset now) => new()
    {
        Id = EntityKind.Mapping.NewId(),
        Name = NameOf(dn, isGroup),
        CreatedAt = now,
        Dn = dn,
        IsGroup = isGroup,
    };
}
