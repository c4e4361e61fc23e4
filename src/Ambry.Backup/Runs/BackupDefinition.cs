using Ambry.Backup.Upkeep;

namespace Ambry.Backup.Runs;

/// <summary>What an operator has asked of a backup. Layout: docs/formats.md, "Backup state". Immutable.</summary>
/// <param name="Id">Changes when the backup is added anew or taken over, which ends a run in progress.</param>
/// <param name="Store">The id in the target's marker.</param>
/// <param name="Secret">The name of its <see cref="BackupSecrets"/> among the outbound secrets.</param>
/// <param name="Every">Zero for no schedule.</param>
internal sealed record BackupDefinition(
    Guid Id,
    string Name,
    string Target,
    string Store,
    string Secret,
    DateTimeOffset AddedAt,
    TimeSpan Every,
    Retention Keep)
{
    public string? Authority { get; init; }

    public TimeSpan? Lock { get; init; }

    /// <summary>0 for no limit.</summary>
    public long BytesPerSecond { get; init; }

    public bool WaivesHandles { get; init; }
}

/// <summary>Never printed.</summary>
/// <param name="Key">The age identity.</param>
internal sealed record BackupSecrets(string Key, string? AccessKey, string? SecretKey)
{
    public override string ToString() => nameof(BackupSecrets);
}
