using Ambry.Configuration;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Node.Local;
using Ambry.Node.Restore;
using Ambry.Node.Workers;
using Ambry.Objects;
using Ambry.Objects.Backups;
using Ambry.Objects.Consistency;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.MetadataStore;

/// <summary>
/// Runs the automatic backups in a process that stores metadata, and the automatic garbage scan in one that serves S3.
/// Both wait in the background for the metadata store. Thread safe.
/// </summary>
internal sealed class MetadataMaintenance(
    NodeContext node,
    ProcessMetadata metadata,
    IBlobRouter router,
    IBlobListing listing,
    SecretSeal seal,
    LocalNodes local)
{
    private const double PollSecondsMax = 15;

    /// <summary>A smaller backup stays one blob, which earlier releases can read.</summary>
    private const long WholeBackupBytesMax = 1L << 30;

    /// <summary>Secrets that cannot be sealed must not prevent backups for longer.</summary>
    private static readonly TimeSpan SealingLimit = TimeSpan.FromMinutes(5);

    private readonly MaintenanceSettings _settings = node.Options.Maintenance;
    private readonly long _openedAt = node.Time.GetTimestamp();
    private readonly Lock _gate = new();
    private BackupWorker? _backups;
    private GarbageScanWorker? _scan;
    private bool _hasWaited;

    /// <summary>Null until the metadata store is available.</summary>
    public BackupWorker? Backups
    {
        get
        {
            lock (_gate)
            {
                return _backups ??= metadata.Store is { } store ? CreateBackups(store) : null;
            }
        }
    }

    private bool IsShared => metadata.Place != MetadataPlace.Local;

    public void Drive()
    {
        if (_settings.BackupInterval > TimeSpan.Zero && metadata.Place is MetadataPlace.Local or MetadataPlace.Member)
        {
            node.Drive("backups", BackUpAsync, PollOf(_settings.BackupInterval));
        }

        if (metadata.Place is MetadataPlace.Local or MetadataPlace.Member)
        {
            var log = node.Lifetime.Own(new DeletionLogWorker(metadata, router, listing, local, node.Time));
            node.Drive("deletion log", log.RunOnceAsync, DeletionLogWorker.Interval);
        }

        if (local.Reunion is { } reunion)
        {
            node.Drive(
                "reunion",
                async token => await reunion.RunOnceAsync(listing, router, await metadata.StoreAsync(token), token),
                Reunion.Interval);
        }

        if (_settings.ScanInterval > TimeSpan.Zero && node.Options.S3 is not null)
        {
            node.Drive("garbage scan", ScanAsync, PollOf(_settings.ScanInterval));
        }
    }

    private static LoopInterval PollOf(TimeSpan interval) =>
        LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(Math.Clamp(interval.TotalSeconds / 4, 0.1, PollSecondsMax)));

    private async ValueTask<int> BackUpAsync(CancellationToken token)
    {
        // The first run only waits, so that a backup does not compete with the start.
        if (!_hasWaited)
        {
            await metadata.StoreAsync(token);
            await local.WaitForMarkAsync(token);
            _hasWaited = true;
            return 0;
        }

        return await IsSealingAsync(token) ? 0 : await Backups!.RunOnceAsync(token);
    }

    /// <summary>A backup would preserve the plain secrets of an earlier release, which the start erases.</summary>
    private async ValueTask<bool> IsSealingAsync(CancellationToken token) =>
        !IsShared && seal.Ring is not null && node.Time.GetElapsedTime(_openedAt) < SealingLimit
        && metadata.Fault is null && !await new SecretSealing(metadata.Settings!, seal).IsDoneAsync(token);

    private async ValueTask<int> ScanAsync(CancellationToken token)
    {
        if (_scan is not null)
        {
            return await _scan.RunOnceAsync(token);
        }

        // The first run deletes nothing: another replica that was rolled back needs a moment to mark the store.
        await local.WaitForMarkAsync(token);
        _scan = CreateScan(await metadata.StoreAsync(token));
        await _scan.PrepareAsync(token);
        return 0;
    }

    private BackupWorker CreateBackups(ShardedMetadataStore store) => new(
        new BackupServices(
            store, (IMetadataBackup)store, router, listing, node.Ids, node.Time, node.Logs.CreateLogger<BackupWorker>())
        {
            Interval = _settings.BackupInterval,
            KeptMax = _settings.BackupsKept,
            IsShared = IsShared,
            IsByShardAsync = async (lastBytes, token) => metadata.Placement is not null
                || (lastBytes > WholeBackupBytesMax && await store.RequirePlacementAsync(token) == MetadataError.None),
            Metrics = node.Meters is null || metadata.Place == MetadataPlace.Client
                ? null
                : new BackupMetrics(node.Meters, node.Time),
        });

    private GarbageScanWorker CreateScan(ShardedMetadataStore store)
    {
        ObjectsMetrics? metrics = node.Meters is null ? null : new ObjectsMetrics(node.Meters);
        ILogger<GarbageScan> logger = node.Logs.CreateLogger<GarbageScan>();
        var worker = new GarbageScanWorker(
            new GarbageScan(listing, store, router, node.Time, logger, metrics),
            store,
            new GarbageScanSchedule(_settings.ScanInterval, _settings.ScanRate, node.Ids.NextId(), IsShared)
            {
                IsPaced = !_settings.IsScanRateFixed,
            },
            node.Time,
            logger);
        metrics?.WatchScan(() => worker.Age);
        return worker;
    }
}
