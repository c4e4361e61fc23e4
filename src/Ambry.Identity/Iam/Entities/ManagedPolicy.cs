namespace Ambry.Identity.Iam.Entities;

internal sealed record ManagedPolicy : IamEntity
{
    /// <summary>Oldest first.</summary>
    public required IReadOnlyList<PolicyVersion> Versions { get; init; }

    public int DefaultVersion { get; init; } = 1;

    /// <summary>The number of the latest version, which may have been deleted. Numbers are not reused.</summary>
    public int LastVersion { get; init; } = 1;

    public string? Description { get; init; }

    internal override EntityKind Kind => EntityKind.Policy;

    internal PolicyDocument? Document => Versions.FirstOrDefault(version => version.Number == DefaultVersion)?.Document;

    /// <summary>Whether every account has this policy, under an ARN of the account "aws".</summary>
    internal bool IsBuiltIn { get; init; }
}

internal sealed record PolicyVersion(int Number, PolicyDocument Document, DateTimeOffset CreatedAt);
