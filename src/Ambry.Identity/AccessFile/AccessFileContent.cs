using Ambry.Identity.Iam.Entities;

namespace Ambry.Identity.AccessFile;

/// <summary>A valid access file, before its names are resolved. Immutable.</summary>
/// <param name="Name">Marks the entities that the file manages.</param>
internal sealed record AccessFileContent(string Name, IReadOnlyList<DeclaredAccount> Accounts);

/// <param name="Name">As an operator names an account.</param>
internal sealed record DeclaredAccount(long Line, string Name, IReadOnlyList<DeclaredEntity> Entities);

/// <param name="Entity">Has no id, creation time or references yet.</param>
internal sealed record DeclaredEntity(long Line, IamEntity Entity)
{
    public IReadOnlyList<DeclaredName> Policies { get; init; } = [];

    public IReadOnlyList<DeclaredName> Groups { get; init; } = [];

    public DeclaredName? Boundary { get; init; }

    public IReadOnlyList<DeclaredKey> Keys { get; init; } = [];
}

/// <summary>A reference to a group or managed policy.</summary>
internal sealed record DeclaredName(long Line, string Text);

/// <param name="IsEnabled">Null keeps the state of an existing key, so that a restart does not undo a disable.</param>
internal sealed record DeclaredKey(long Line, string AccessKey, string SecretKey, bool? IsEnabled)
{
    public override string ToString() => $"{nameof(DeclaredKey)} {AccessKey}";
}
