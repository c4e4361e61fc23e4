using Ambry.Admin.Jobs;
using Ambry.Backup.Restore;
using Ambry.Backup.Runs;
using Ambry.Configuration;
using Ambry.Feed;
using Ambry.Gateway;
using Ambry.Host.Connections;
using Ambry.Identity.Query;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Import.Fallback;
using Ambry.Inventory;
using Ambry.Metadata;
using Ambry.Node;
using Ambry.Node.Credentials;
using Ambry.Node.MetadataStore;
using Ambry.Node.Workers;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Objects.Lifecycle;
using Ambry.Router;
using Ambry.S3.Auth;
using Ambry.Sites;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Components;

/// <summary>Assembles the S3 gateway and its background work over a metadata store and a router.</summary>
internal static class S3Component
{
    public static readonly ConnectionLimits Places = ConnectionLimits.Of("s3", MemoryBudget.S3ConnectionsMax);

    /// <summary>The poll interval of an empty garbage queue; no request waits for it.</summary>
    private static readonly LoopInterval QueueInterval = LoopInterval.WhenIdle(TimeSpan.FromSeconds(1));

    /// <summary>
    /// A few items wait for more. Collecting them as they come costs a scan, a sync and a log entry for every handful.
    /// The threshold is below a page, so that a few failing items do not slow down a long queue.
    /// </summary>
    private static readonly LoopInterval GarbageInterval =
        LoopInterval.WhenFewerThan(GarbageCollector.PageItems / 4, TimeSpan.FromSeconds(1)).OrUntilWork();

    /// <summary>Uploads are abandoned after days.</summary>
    private static readonly LoopInterval SweepInterval = LoopInterval.AfterEveryRun(TimeSpan.FromHours(1));

    /// <summary>The limits that the gateway relies on.</summary>
    public static void ConfigureKestrel(KestrelServerOptions kestrel) =>
        S3Gateway.ConfigureKestrel(kestrel, new GatewayOptions());

    /// <summary>Creates the credential cache with the root account's keys.</summary>
    public static CredentialCache OpenAccounts(
        RootCredentials root, SecretSeal seal, ILoggerFactory logs, IdentitySettings? identity = null)
    {
        var defaults = new GatewayOptions();
        ILogger logger = logs.CreateLogger("Ambry.Host.Credentials");
        return new CredentialCache(
            root, defaults.OwnerId, defaults.OwnerDisplayName, seal, logger, identity?.Providers);
    }

    /// <summary>Opens the gateway on top of the already open components.</summary>
    public static OpenS3 Open(ComponentLifetime parts, S3ComponentSetup setup, ShardedMetadataStore metadataStore)
    {
        NodeContext node = setup.Node;
        (TimeProvider time, ILoggerFactory logs) = (node.Time, node.Logs);
        ObjectsMetrics? metrics = node.Meters is null ? null : new ObjectsMetrics(node.Meters);
        var objects = new ObjectStore(
            metadataStore,
            setup.Router,
            node.Ids,
            time,
            logs.CreateLogger<ObjectStore>(),
            quotas: metadataStore.Quotas);
        ImportServices imports = ImportComponent.Open(parts, setup, metadataStore, objects);
        FallbackStore store = parts.Own(new FallbackStore(imports));
        setup = setup with { Options = setup.Options with { PublicUrl = FeedComponent.PublicUrlOf(node.Options) } };
        TargetHost targets = FeedComponent.Create(parts, setup, metadataStore);
        SiteNode sites = SiteComponent.Open(parts, setup, metadataStore, objects);
        setup.Kms!.DeleteOnlyIf(sites.MayExpireAsync);
        GatewayOptions options = setup.Options with { Targets = targets, Sites = sites.Reads };
        options = options with { Leases = LeasesOf(node, metadataStore) };
        options = options with { Undo = objects.OpenUndo(metadataStore), LocalObjects = objects };
        options = options with { Replicas = new ReplicaWrites(metadataStore, imports.Objects) };
        options = options with { WriteParquet = InventoryComponent.FindParquet() };
        var gateway = parts.Own(new S3Gateway(store, setup.Accounts, time, node.Ids, logs, options));
        imports.Gateway = gateway;
        (targets.Services.IsImportingAsync, targets.Services.Sites) = (imports.IsCopyingAsync, sites.Reads);
        FeedComponent.Drive(parts, node, targets, gateway);
        var garbageCollector = new GarbageCollector(
            metadataStore,
            setup.Router,
            logs.CreateLogger<GarbageCollector>(),
            time,
            node.Options.Maintenance.CollectionRate,
            metrics,
            setup.Leads);
        DriveGarbageCollection(
            parts, garbageCollector.FollowReleasesAsync, () => garbageCollector.QueueLengths.Sum(), time, logs);
        if (node.Options.S3!.AbandonedUploadsAfter is { Ticks: > 0 } after)
        {
            var sweep = new UploadSweep(metadataStore, time, after, logs.CreateLogger<UploadSweep>());
            parts.Drive("uploads", sweep.RunOnceAsync, SweepInterval, time, logs.CreateLogger("Ambry.Host.Workers"));
        }

        var usage = new UsageWorker(metadataStore.Quotas, node.Meters);
        parts.Drive("usage", usage.RunOnceAsync, UsageWorker.Interval, time, logs.CreateLogger("Ambry.Host.Workers"));
        var lifecycle = LifecycleComponent.Open(
            parts, setup, metadataStore, metrics, gateway.NoteExpired, sites, targets, new RestoreHolds(imports));
        var inventories = InventoryComponent.Open(parts, node, lifecycle, gateway);
        var consistency = new ConsistencyJobs(metadataStore, setup.Router, setup.Listing, metrics, time, logs)
        {
            Reads = objects.FailedReads,
        };
        QueryEndpoint query = QueryComponent.Open(parts, gateway, setup.Options, setup.Query!, logs);
        ILogger workerLog = logs.CreateLogger("Ambry.Host.Workers");
        var uses = parts.Own(new KeyUseWriter(setup.Query!.Iam, workerLog));
        parts.Drive("key use", uses.RunOnceAsync, KeyUseWriter.Interval, time, workerLog);
        LdapComponent.Drive(parts, setup.Query.Iam, workerLog);
        parts.Drive("bucket logs", gateway.BucketLogs.RunOnceAsync, QueueInterval.OrUntilWork(), time, workerLog);
        var backups = BackupComponent.Open(parts, setup, imports, targets);
        return new OpenS3(gateway, query, consistency, lifecycle, inventories, imports, targets, sites, backups);
    }

    /// <summary>Runs the worker that deletes the blobs of deleted objects.</summary>
    public static void DriveGarbageCollection(
        ComponentLifetime parts,
        Func<CancellationToken, ValueTask<int>> runOnce,
        Func<long?> backlog,
        TimeProvider time,
        ILoggerFactory logs) =>
        parts.Drive("reclaim", runOnce, GarbageInterval, time, logs.CreateLogger("Ambry.Host.Workers"), backlog);

    /// <summary>Runs the workers that delete the blobs of failed puts and that monitor write availability.</summary>
    public static void DriveDiscards(ComponentLifetime parts, BlobRouter router, TimeProvider time, ILogger logger)
    {
        BackgroundDeleter deleter = router.BackgroundDeleter;
        parts.Drive("discard", deleter.RunOnceAsync, QueueInterval, time, logger, () => deleter.Count);
        parts.Drive("writes", router.WatchWritesAsync, QueueInterval, time, logger);
    }

    private static Func<string, WorkLease>? LeasesOf(NodeContext node, ShardedMetadataStore store) =>
        node.Options.SharesMetadata
            ? name => new WorkLease(store.Settings, name, node.Ids.NextId(), node.Time, isShared: true)
            : null;
}

/// <summary>The dependencies of a process's S3 gateway. Immutable.</summary>
/// <param name="Options">The configured ones, with the services that the node has opened.</param>
/// <param name="Listing">Lists the existing blobs.</param>
internal sealed record S3ComponentSetup(
    NodeContext Node, GatewayOptions Options, ICredentialStore Accounts, BlobRouter Router, IBlobListing Listing)
{
    /// <summary>Whether this process leads a metadata shard; null for an unreplicated store.</summary>
    public Func<int, bool>? Leads { get; init; }

    /// <summary>Null until the metadata store is available.</summary>
    public QuerySetup? Query { get; init; }

    /// <summary>Null until the metadata store is available.</summary>
    public NodeKms? Kms { get; init; }

    public SecretSeal? Seal { get; init; }

    public Func<ClusterMap.ClusterLayout>? Layout { get; init; }

    /// <summary>For the process's scratch files.</summary>
    public Disks.IDisk? Home { get; init; }

    /// <summary>Returns the root keys, which a rotation changes.</summary>
    public Func<RootCredentials?>? Root { get; init; }
}

/// <param name="Consistency">Compares keys with blobs.</param>
internal sealed record OpenS3(
    S3Gateway Gateway,
    QueryEndpoint Query,
    ConsistencyJobs Consistency,
    LifecycleServices Lifecycle,
    InventoryWorker Inventories,
    ImportServices Imports,
    TargetHost Targets,
    SiteNode Sites,
    FullBackupWorker Backups);
