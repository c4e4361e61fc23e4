using System.Diagnostics.Metrics;
using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Gateway;
using Ambry.Host.Components;
using Ambry.Host.Credentials;
using Ambry.Host.Jobs;
using Ambry.Host.MetadataStore;
using Ambry.Host.Settings;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Router;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Dev;

/// <summary>
/// A complete store in one process and folder: metadata store, storage node, router, objects, gateway and their
/// background work. Stop all requests before Dispose, which closes the components top down. A failure to close one is
/// logged, and the others are still closed.
/// </summary>
internal sealed class EmbeddedStore : IAsyncDisposable
{
    private const string LockFile = "lock";
    private const string MetadataFolder = "mapping";

    private const int MetadataSegmentBytes = 32 * 1024 * 1024;

    private readonly ComponentLifetime _parts;
    private LocalMetadataStore _metadata = null!;
    private StorageNode _node = null!;
    private BlobRouter _router = null!;

    private EmbeddedStore(ILogger logger)
    {
        _parts = new ComponentLifetime(logger);
    }

    public S3Gateway Gateway { get; private set; } = null!;

    public RootCredentials Credentials { get; private set; } = null!;

    /// <summary>Seals the secrets in the metadata store.</summary>
    public SecretSeal Seal { get; private set; } = null!;

    /// <summary>Long-running admin jobs.</summary>
    public AdminJobs Jobs { get; private set; } = null!;

    public LocalMetadataStore MetadataStore => _metadata;

    public ConsistencyJobs Consistency { get; private set; } = null!;

    /// <summary>Why this store should not be sent requests, in one line; null when it should.</summary>
    public string? Fault => _metadata.IsReady ? FaultOfReplicas() : "the metadata store has stopped; the log says why";

    /// <summary>Why uploads are refused, in one line; null when they are not.</summary>
    public string? WriteFault => _router.WriteFault;

    /// <exception cref="StartupException">The folder is unusable, or its contents cannot be opened.</exception>
    public static Task<EmbeddedStore> OpenAsync(
        EmbeddedOptions options, ILoggerFactory logs, IMeterFactory? meters, CancellationToken token) =>
        Opening.RunAsync(
            new EmbeddedStore(logs.CreateLogger("Ambry.Host.Store")),
            (store, opening) => store.OpenPartsAsync(options, logs, meters, opening),
            options.DataFolder,
            token);

    /// <summary>Compacts every partition now; null while another round is running.</summary>
    public async Task<CompactionRound?> TryCompactAsync(CancellationToken token)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, _parts.Stopping);
        return await _node.Maintenance.TryCompactAsync(stop.Token);
    }

    public ValueTask DisposeAsync() => _parts.DisposeAsync();

    private async Task OpenPartsAsync(
        EmbeddedOptions options, ILoggerFactory logs, IMeterFactory? meters, CancellationToken token)
    {
        var time = TimeProvider.System;
        var ids = new RandomIdSource();
        var disk = _parts.Own(new FileDisk(options.DataFolder));
        TakeFolder(disk, options);
        Credentials = await RootCredentials.LoadAsync(disk, Environment.GetEnvironmentVariable, token);
        var ring = new KeyRingFile(disk, configured: null, Environment.GetEnvironmentVariable);
        Seal = new SecretSeal(await ring.ReadOrMakeAsync(token), isAlone: true);
        var view = await DevLayout.LoadAsync(disk, token);
        var metadataStore = new MetadataOptions
        {
            Durability = options.Durability,
            LogSegmentBytes = MetadataSegmentBytes,
            CacheBytes = options.NameCacheBytes,
            Metrics = meters is null ? MetadataMetrics.None : new MetadataMetrics(meters, time),
        };
        _metadata = _parts.Own(
            await LocalMetadataStore.OpenAsync(disk, MetadataFolder, metadataStore, time, logs, token));
        var routing = new RouterOptions();

        // 1.5 times the request memory budget, because allocations do not fill the slabs completely.
        var pool = new ContentPool(routing.MemoryBudgetBytes * 3 / 2);
        var setup = new StorageNodeSetup(
            view, DevLayout.Node, ToStorage(options), ids, time, logs.CreateLogger<StorageNode>())
        {
            Meters = meters,
            Pool = pool,

            // There are no peers, but the node serves blob listings only with replication enabled.
            Replication = new InProcessPeerClient([]),
            ReplicationOptions = new ReplicationOptions { WorkersWithin = 1, WorkersBetween = 1 },
        };
        _node = _parts.Own(
            await StorageNode.OpenAsync(setup, mount => new FileDisk(options.DataFolder + mount), token));
        OpenFileLimit.Compare(_node.Replicas.Count, logs.CreateLogger("Ambry.Host"));
        var peers = new InProcessPeerClient([_node]);
        _router = new BlobRouter(
            view, peers, routing, ids, time, logs.CreateLogger<BlobRouter>(), pool, meters);
        CredentialCache accounts = S3Component.OpenAccounts(Credentials, Seal, logs);
        var catalogue = new ClusterBlobCatalogue(new LiveClusterMap(view), peers);
        OpenS3 front = S3Component.Open(
            _parts,
            new S3ComponentSetup(ToGateway(options), accounts, _router, catalogue, ids, time, logs, meters)
            { AbandonedUploadsAfter = options.AbandonedUploadsAfter },
            _metadata);
        Gateway = front.Gateway;
        Consistency = front.Consistency;
        Jobs = _parts.Own(new AdminJobs(time, ids, logs.CreateLogger("Ambry.Host.Jobs")));
        FollowSettings(accounts, time, logs);
        KeepSecrets(disk, ring, accounts, time, logs);
        await StartWorkersAsync(_router, time, logs.CreateLogger("Ambry.Host.Workers"));
    }

    private void TakeFolder(FileDisk disk, EmbeddedOptions options)
    {
        _parts.Own(disk.TryLock(LockFile)
            ?? throw new StartupException($"{options.DataFolder} is held by another ambry process."));
        if (!disk.FileExists(DevLayout.FileName))
        {
            NewStoreSpace.Require(disk, options.SegmentBytes, MetadataSegmentBytes);
        }

        // Create it through the data folder's disk: the mount path's own disk would not know the folder's permissions.
        disk.CreateDirectory(DevLayout.MountPath.TrimStart('/'));
    }

    private static StorageNodeOptions ToStorage(EmbeddedOptions options) => new()
    {
        DurabilityMode = options.Durability,
        SegmentBytesMax = options.SegmentBytes,
        Maintenance = new StorageSettings(
            options.DeletedRetention,
            options.CompactionBytesPerSecond,
            options.ScrubBytesPerSecond,
            options.HardDelete).ToMaintenance(),
        Disks = new DiskHealthOptions { CapacityIsUpperBound = true },
    };

    private static GatewayOptions ToGateway(EmbeddedOptions options) => new()
    {
        Region = options.Region,
        Domains = options.Domains,
        Cors = new CorsOptions { AllowedOrigins = options.CorsOrigins },
    };

    private void FollowSettings(CredentialCache accounts, TimeProvider time, ILoggerFactory logs)
    {
        var follower = new SettingsFollower(_metadata.Settings, logs.CreateLogger("Ambry.Host.Mapping"));
        follower.Add(UserRecord.Prefix, (names, stop) => accounts.RefreshAsync(_metadata.Settings, names, stop));
        follower.Add(CredentialRecord.Prefix, (names, stop) => accounts.RefreshAsync(_metadata.Settings, names, stop));
        _parts.Drive(
            "settings",
            follower.RunOnceAsync,
            LoopInterval.WhenIdle(TimeSpan.FromMilliseconds(250)),
            time,
            logs.CreateLogger("Ambry.Host.Workers"));
    }

    private void KeepSecrets(
        FileDisk disk, KeyRingFile ring, CredentialCache accounts, TimeProvider time, ILoggerFactory logs)
    {
        ILogger logger = logs.CreateLogger("Ambry.Host.Credentials");
        var consistency = new SecretMaintenance(Seal, ring, logger)
        {
            RootKeys = Credentials.FromEnvironment ? null : new RootKeyFile(disk, accounts, logger),
            Accounts = accounts,
            Settings = () => _metadata.Settings,
            Alone = () => _metadata,
        };
        _parts.Drive(
            "secrets", consistency.RunOnceAsync, SecretMaintenance.Pace, time, logs.CreateLogger("Ambry.Host.Workers"));
    }

    private async Task StartWorkersAsync(BlobRouter router, TimeProvider time, ILogger logger)
    {
        var loops = _parts.Own(new StorageLoops(_node, time, logger, _parts.Stopping));
        await loops.FollowAsync();
        S3Component.DriveDiscards(_parts, router, time, logger);
    }

    private string? FaultOfReplicas()
    {
        if (DiskStatus.FaultOf(_node.Disks) is { } fault)
        {
            return fault;
        }

        var silent = _node.Replicas.FirstOrDefault(replica => !replica.IsServing);
        return silent is null ? null : $"partition {silent.Partition} does not serve: {silent.Reason}";
    }
}
