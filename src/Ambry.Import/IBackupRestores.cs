using Ambry.Import.Sources;

namespace Ambry.Import;

/// <summary>The work of the imports whose source is a backup. A fault is an IOException. Thread safe.</summary>
internal interface IBackupRestores
{
    /// <summary>Opens the backup for the buckets that fall back to it.</summary>
    Task<IImportSource> OpenAsync(ImportDefinition import, CancellationToken token);

    /// <summary>Continues a restore from a position. Returns the last line of the report.</summary>
    Task<string> RunAsync(ImportDefinition import, IImportJob job, ImportProgress progress, CancellationToken token);

    /// <summary>Starts what has waited for the restore, and ends it. Returns the last line of the report.</summary>
    Task<string> FinishAsync(ImportDefinition import, bool isForced, IImportJob job, CancellationToken token);
}

/// <summary>What an operator has asked to restore. Layout: docs/formats.md, "Restores". Immutable.</summary>
/// <param name="Manifest">The name of the backup's manifest at its target.</param>
/// <param name="Bucket">Null for the whole store.</param>
internal sealed record RestoreScope(string Manifest, string? Bucket)
{
    public string Prefix { get; init; } = "";

    /// <summary>The bucket here, if it has another name.</summary>
    public string? To { get; init; }

    /// <summary>Whether master keys that the objects need are added to this store.</summary>
    public bool WithKeys { get; init; }
}
