using Ambry.Metadata;
using Ambry.Metadata.Importing;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Losses;

/// <summary>The dependencies of the check of keys in one gateway. Immutable.</summary>
public sealed record KeyCheckServices(
    IMetadataStore Metadata,
    IBlobRouter Router,
    IReplicaSurvey Replicas,
    IIdSource Ids,
    TimeProvider Time,
    ILoggerFactory Logs)
{
    public LossLedger Ledger { get; init; } = new(Metadata.Settings, Time);

    public FailedReads Reads { get; init; } = new();

    /// <summary>Needed for a drop.</summary>
    public ImportOperations? Imports { get; init; }

    /// <summary>Whether other processes use the metadata store too.</summary>
    public bool IsShared { get; init; }

    /// <summary>The pause between passes without a cause; null for no such passes.</summary>
    public TimeSpan? Interval { get; init; }

    /// <summary>The memory for the ids of blobs. More blobs need several walks over the keys.</summary>
    public long CensusBytes { get; init; } = 256L << 20;

    /// <summary>False lets a pass work without pauses.</summary>
    public bool IsPaced { get; init; } = true;

    internal ILogger Logger { get; } = Logs.CreateLogger("Ambry.Objects.Losses");
}
