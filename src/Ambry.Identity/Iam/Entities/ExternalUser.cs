using Ambry.Identity.External;

namespace Ambry.Identity.Iam.Entities;

/// <summary>
/// A user of an OIDC provider or a directory, in the root account. Its sessions and service accounts name it by id. An
/// earlier release cannot read this kind, and so refuses them. The IAM API neither lists nor changes it.
/// </summary>
internal sealed record ExternalUser : IamIdentity
{
    public required ExternalIdentity Identity { get; init; }

    /// <summary>When the provider stated the identity. An earlier statement never replaces it.</summary>
    public required DateTimeOffset StatedAt { get; init; }

    /// <summary>The last sign-in, or up to an hour earlier.</summary>
    public required DateTimeOffset SignedInAt { get; init; }

    /// <summary>Counts the changes, so that a gateway notices a session that is newer than its copy.</summary>
    public long Revision { get; init; }

    internal override EntityKind Kind => EntityKind.External;
}
