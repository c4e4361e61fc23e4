using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Backups;

/// <summary>The dependencies and settings of automatic backups. Immutable.</summary>
/// <param name="Source">The same store as <paramref name="Metadata"/>.</param>
public sealed record BackupServices(
    IMetadataStore Metadata,
    IMetadataBackup Source,
    IBlobRouter Router,
    IBlobListing Listing,
    IIdSource Ids,
    TimeProvider Time,
    ILogger Logger)
{
    /// <summary>Zero takes backups only on request.</summary>
    public required TimeSpan Interval { get; init; }

    /// <summary>At least 1.</summary>
    public required int KeptMax { get; init; }

    /// <summary>Whether other processes use the metadata store too.</summary>
    public bool IsShared { get; init; }

    /// <summary>Whether to store each shard as a blob, given the size of the last backup.</summary>
    public Func<long, CancellationToken, ValueTask<bool>> IsByShardAsync { get; init; } = (_, _) => new(false);

    /// <summary>Null for none.</summary>
    public BackupMetrics? Metrics { get; init; }
}
