using Ambry.Backup.Format;
using Ambry.Backup.Settings;
using Ambry.Backup.Targets;
using Ambry.Disks;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Backup.Runs;

/// <inheritdoc cref="TargetOpener.OpenAsync"/>
internal delegate Task<IBackupTarget> TargetSource(
    TargetAddress address, TargetUse use, long bytesPerSecond, CancellationToken token);

/// <summary>What a gateway's backups work with. Immutable.</summary>
/// <param name="Metadata">Must make cuts.</param>
/// <param name="Spools">The disk for the local copies of cuts.</param>
internal sealed record BackupServices(
    ShardedMetadataStore Metadata,
    IBlobRouter Router,
    SecretSeal Seal,
    TargetSource OpenTargetAsync,
    IDisk Spools,
    IIdSource Ids,
    TimeProvider Time,
    ILogger Logger)
{
    /// <summary>False if no other process uses the metadata store.</summary>
    public bool IsShared { get; init; }

    public bool ServesHandles { get; init; }

    public Func<RootKeys?> Root { get; init; } = () => null;

    /// <summary>Returns a line if the store may hold content that it knows to be wrong; else null.</summary>
    public Func<CancellationToken, Task<string?>> FindDoubtAsync { get; init; } = _ => Task.FromResult<string?>(null);

    /// <summary>Returns a test of whether clients have kept the gateway busy since the test's last call.</summary>
    public Func<Func<bool>> WatchClients { get; init; } = () => () => false;

    /// <summary>Returns the ids of the manifests that are being restored here.</summary>
    public Func<CancellationToken, Task<IEnumerable<string>>> ListRestoredAsync { get; init; } =
        _ => Task.FromResult<IEnumerable<string>>([]);

    /// <summary>The work that an interrupted run loses at most, apart from the version that it was copying.</summary>
    public TimeSpan CheckpointPeriod { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>Chooses the sizes of packs and pages.</summary>
    public Func<RunOptions, RunOptions> Tune { get; init; } = options => options;
}
