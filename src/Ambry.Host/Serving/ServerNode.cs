using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Ambry.Access.Policies;
using Ambry.Admin;
using Ambry.Admin.Jobs;
using Ambry.Admin.Minio.Import;
using Ambry.Admin.Status;
using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Feed;
using Ambry.Gateway;
using Ambry.Gateway.Limits;
using Ambry.Gateway.Scanning;
using Ambry.Host.Components;
using Ambry.Host.Dev;
using Ambry.Host.Minio;
using Ambry.Identity.Iam;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Import;
using Ambry.Inventory;
using Ambry.Metadata;
using Ambry.Metadata.Feed;
using Ambry.Node;
using Ambry.Node.AccessLogs;
using Ambry.Node.Cluster;
using Ambry.Node.Credentials;
using Ambry.Node.DiskSets;
using Ambry.Node.Fences;
using Ambry.Node.Local;
using Ambry.Node.MetadataStore;
using Ambry.Node.Workers;
using Ambry.Objects.Lifecycle;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Sites;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// The components of one process: always the cluster map, and, by role, a storage node, a metadata store, and a router
/// with the S3 gateway. Stop all requests before Dispose, which closes them top down.
/// </summary>
internal sealed class ServerNode : INodeComponents, IAsyncDisposable
{
    /// <summary>How soon a gateway or a restarted node learns of a map change.</summary>
    private static readonly LoopInterval MapInterval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1));

    /// <summary>Longer than an election takes.</summary>
    private static readonly TimeSpan LeaveLimit = TimeSpan.FromSeconds(5);

    /// <summary>After this, a standalone process starts unready and opens its gateway later.</summary>
    private static readonly TimeSpan KeysLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan NewPartitionsLimit = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ServingPoll = TimeSpan.FromMilliseconds(20);

    private readonly RateLimits _rates = new(TimeProvider.System);
    private NodeContext _node;
    private IDisk? _folder;
    private bool _checksForwarded;
    private volatile StatusMonitor? _monitor;

    private ServerNode(NodeContext node) => _node = node;

    public ClusterMapStore Maps => Local.Maps;

    public LocalNodes Local { get; private set; } = null!;

    /// <summary>Null unless map edits are committed through a replicated metadata store.</summary>
    public SharedClusterMap? SharedMap { get; private set; }

    public ProcessMetadata MetadataStore => Local.Metadata;

    public NodeSecrets Secrets { get; private set; } = null!;

    /// <summary>Seals the secrets in the metadata store.</summary>
    public SecretSeal Seal => Secrets.Seal;

    /// <summary>Null until the metadata store is available, or without an S3 listener.</summary>
    public IamServices? Iam => Secrets.FindIam(MetadataStore);

    public AccessFollower? Access => Secrets.Access;

    /// <summary>Long-running admin jobs.</summary>
    public AdminJobs Jobs { get; private set; } = null!;

    public WorkerRegistry Workers => _node.Lifetime.Workers;

    public AccessLog? AccessLog { get; private set; }

    /// <inheritdoc cref="LocalNodes.Set"/>
    public RunningSet? Disks => Local.Set;

    public IReadOnlyList<StorageNode> StorageNodes => Local.StorageNodes;

    public IReadOnlyList<FolderReport> Folders => Disks?.Folders ?? [];

    /// <summary>Null without the gateway role.</summary>
    public BlobRouter? Router { get; private set; }

    public Scanners? Scanners { get; private set; }

    /// <summary>Null unless this process has or asks a metadata store, and reaches the data nodes.</summary>
    public MetadataMaintenance? Maintenance { get; private set; }

    /// <summary>Null when this process serves no S3 clients.</summary>
    public LateGateway? Gateway { get; private set; }

    public bool ServesS3 => Gateway is not null;

    public S3Gateway? S3 => Gateway?.S3?.Gateway;

    public LifecycleServices? Lifecycle => Gateway?.S3?.Lifecycle;

    public InventoryWorker? Inventories => Gateway?.S3?.Inventories;

    public ImportServices? Imports => Gateway?.S3?.Imports;

    public IAccountImport? AccountImport =>
        Imports is { } imports ? new MinioAccountImport(Iam!, imports.Metadata) : null;

    public TargetHost? Targets => Gateway?.S3?.Targets;

    public SiteNode? Sites => Gateway?.S3?.Sites;

    /// <summary>Null unless the changes of the handle API can reach the feed.</summary>
    public BlobRecorder? BlobChanges { get; private set; }

    public ConsistencyJobs? Consistency => Gateway?.S3?.Consistency;

    /// <summary>Null until the S3 gateway is open, or without one.</summary>
    public NodeKms? Kms { get; private set; }

    /// <summary>See <see cref="FileDisk.ReadsMayBlock"/>; true if it holds for any disk.</summary>
    public bool ReadsMayBlock => Local.All.Any(static node => node.ReadsMayBlock);

    /// <summary>The id generator.</summary>
    public IIdSource Ids => _node.Ids;

    /// <summary>Why this process should not be sent requests, in one line; null when it should.</summary>
    public string? Fault => OwnFault ?? Sites?.Fault;

    private string? OwnFault => MetadataStore.Fault ?? BlobFault ?? FaultOfGateway();

    /// <summary>The part of <see cref="Fault"/> that concerns the handle API, which needs no metadata store.</summary>
    public string? BlobFault => Maps.Fault ?? FaultOfStorage();

    /// <summary>
    /// Why uploads are rejected, in one line; null when they are accepted, or without the gateway role.
    /// </summary>
    public string? WriteFault => Router?.WriteFault;

    /// <summary>One line per problem that needs an operator's attention but does not stop serving.</summary>
    public IReadOnlyList<string> Warnings => [.. Local.Network?.Warnings ?? [], .. DiskSetWarnings];

    public IReadOnlyList<string> DiskSetWarnings => Disks?.Warnings ?? [];

    private ServerOptions Options => _node.Options;

    /// <param name="layer">See <see cref="ServerCommand.Create"/>.</param>
    /// <exception cref="StartupException">A resource is unusable or cannot be opened.</exception>
    public static Task<ServerNode> OpenAsync(
        ServerOptions options,
        Func<FileDisk, IDisk> layer,
        ILoggerFactory logs,
        IMeterFactory? meters,
        CancellationToken token) => Opening.RunAsync(
        new ServerNode(new NodeContext(options, logs, meters)),
        (node, opening) => node.OpenComponentsAsync(layer, opening),
        options.DataFolder,
        token);

    /// <summary>Compacts every partition now; null while a round is running, or without the data role.</summary>
    public async Task<CompactionRound?> TryCompactAsync(CancellationToken token)
    {
        if (StorageNodes is not [_, ..] nodes)
        {
            return null;
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, _node.Lifetime.Stopping);
        CompactionRound?[] rounds =
            await Task.WhenAll(nodes.Select(node => node.Maintenance.TryCompactAsync(stop.Token).AsTask()));
        return rounds.Contains(null) ? null : new CompactionRound([.. rounds.SelectMany(round => round!.Stores)]);
    }

    /// <summary>
    /// Transfers leadership, directs peers to other nodes, and waits until their in-flight requests finish or are
    /// aborted.
    /// </summary>
    public async Task DrainPeersAsync()
    {
        _node.Activity.Note();

        // A job would take the drain for a fault of the store.
        await Jobs.DisposeAsync();
        await DeliverBucketLogsAsync();
        if (Disks is not { IsAlone: true })
        {
            await DrainMetadataAsync();
        }

        await (Local.Network?.DrainAsync() ?? Task.CompletedTask);
    }

    /// <summary>Starts to record the history and to answer peers' status requests, until the node closes.</summary>
    public StatusMonitor StartMonitor(ProcessView view) =>
        _monitor = StatusMonitor.Start(view, _node, _folder!, Local.Network);

    public Task DeliverBucketLogsAsync() => S3?.BucketLogs.FlushAsync(LeaveLimit) ?? Task.CompletedTask;

    public ValueTask DisposeAsync() => _node.Lifetime.DisposeAsync();

    private async Task OpenComponentsAsync(Func<FileDisk, IDisk> layer, CancellationToken token)
    {
        MemoryBudget.OfProcess.Report(Options, _node.Logs.CreateLogger("Ambry.Host"));
        PolicyCache.Shared.BytesMax = MemoryBudget.OfProcess.PolicyBytes;
        WorkerMetrics.Watch(_node.Meters, Workers, _node.Time);
        _node.Lifetime.Own(_node.Content.StartTrimming(_node.Time));
        Local = await LocalNodes.LockAsync(_node, layer);
        _node = Local.Process;
        if (Options.Plan == NodePlan.OneDisk)
        {
            DevFolder.Prepare(Local.Folder!, Options);
        }

        _folder = Local.Folder ?? Local.OpenHome();
        bool hadStore = Local.Folder?.FileExists(FenceCopies.FileName) == true;
        Secrets = await NodeSecrets.OpenAsync(_node, Local.Secrets, !Options.SharesMetadata, hadStore, token);
        await Local.ConnectAsync(token);
        await Local.OpenAsync(() => Secrets.CheckRingAsync(MetadataStore, Local, token), token);
        AccessLog = AccessLog.Open(_node, Local.OpenHome());
        FollowSettings();
        SetGrowth? growth = Disks is null ? null : new SetGrowth(Disks, Local, () => SharedMap);
        growth?.Drive();
        await OpenServicesAsync(token);
        if (Options.Plan == NodePlan.DiskSet)
        {
            await WaitUntilServingAsync(growth!, token);
        }
    }

    /// <summary>Like a single store, a set on one machine serves when it has opened, or refuses its key ring.</summary>
    private async Task WaitUntilServingAsync(SetGrowth growth, CancellationToken token)
    {
        long started = _node.Time.GetTimestamp();
        while (_node.Time.GetElapsedTime(started) < KeysLimit
            && !(growth.Mapped.IsCompleted && OwnFault is null && IsLevel()))
        {
            if ((Secrets.RingCheck!.Fault ?? Local.MemberFault) is { } fault)
            {
                throw new StartupException(fault);
            }

            await _node.ThrowIfRefusedAsync();
            await Task.Delay(ServingPoll, _node.Time, token);
        }

        // New replicas take no writes before they have compared themselves. A refill takes longer than a start may.
        bool IsLevel() => (WriteFault is null && !AwaitsNewPartition()) || Disks!.Warnings.Count > 0;

        // A grown store takes writes in its old partitions, but its status would call the new ones unavailable.
        bool AwaitsNewPartition() => _node.Time.GetElapsedTime(started) < NewPartitionsLimit
            && StorageNodes.SelectMany(node => node.Replicas).GroupBy(replica => replica.Partition)
                .Where(replicas => replicas.All(replica => replica.LastLsn == 0)).SelectMany(replicas => replicas)
                .Any(replica => replica is { State: ReplicaState.Bootstrap, Request: not ReplicaState.Bootstrap });
    }

    private async Task OpenServicesAsync(CancellationToken token)
    {
        if (Seal.IsAlone)
        {
            // A standalone process is ready when it has opened, unless its store has stopped meanwhile.
            await Secrets.WaitForKeysAsync(token).WaitAsync(KeysLimit, _node.Time, token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        bool isSite = Seal.IsAlone && await SiteComponent.IsSiteAsync(MetadataStore.Settings, token);
        await Secrets.WatchAccessFileAsync(MetadataStore, isSite, token);
        if (Options.Has(NodeRole.Gateway))
        {
            OpenGateway(await NodeKms.OpenVaultAsync(_node, token));
        }

        if ((isSite || (Seal.IsAlone && !Local.AwaitsMark)) && Disks is null && Gateway is { } gateway)
        {
            // A new store turns undo on first. A site applies the access file, which may wait for the primary site.
            await Task.WhenAny(gateway.Opening.WaitAsync(KeysLimit, _node.Time, token), _node.Refusal.Task);
            await _node.ThrowIfRefusedAsync();
        }

        OpenMaintenance();
        ILogger logger = _node.Logs.CreateLogger("Ambry.Host.Jobs");
        Jobs = _node.Lifetime.Own(new AdminJobs(_folder!, new JobHost(this, _node.Time), _node.Time, Ids, logger));
        await Jobs.LoadAsync(token);
        if (Local.Network is not null)
        {
            var poller = new ClusterMapPoller(Maps, Local.Pulls, Options.Node, _node.Ids)
            {
                HasSameMapAsync = Local.Network.HasSameMapAsync,
            };
            _node.Drive("cluster map", poller.RunOnceAsync, MapInterval);
        }
    }

    /// <summary>Subscribes to the access keys and the cluster map in the metadata store's settings.</summary>
    private void FollowSettings()
    {
        if (Options.S3 is not null)
        {
            // Before the keys, which the gateway waits for.
            _node.Lifetime.Own(_rates);
            MetadataStore.Follow(
                RateRule.SettingName,
                async (settings, _, stop) => _rates.Take(await settings.FindAsync(RateRule.SettingName, stop)));
        }

        Secrets.Follow(MetadataStore);
        if (Options.MetadataStore.Place is MetadataPlace.Member or MetadataPlace.Client)
        {
            MetadataStore.Follow(
                SharedClusterMap.SettingName, (settings, _, stop) => ShareMap(settings).RefreshAsync(stop));
        }

        if (Options.Has(NodeRole.Gateway))
        {
            MetadataStore.Follow(
                ChangeFeed.SettingName, async (_, _, stop) => await MetadataStore.Store!.Feed.RefreshAsync(stop));
        }

        UndoComponent.Follow(_node, MetadataStore);
        MetadataStore.Drive(_node.Lifetime);
        Secrets.Drive(MetadataStore);
    }

    private async Task<ClusterCondition> ReadConditionAsync(CancellationToken token) =>
        _monitor is { } monitor ? await monitor.Observer.ReadConditionAsync(token) : new([]);

    private SharedClusterMap ShareMap(ISystemSettings settings) => SharedMap ??= new SharedClusterMap(
        settings, Maps, _node.Logs.CreateLogger("Ambry.Host.ClusterMap"))
    {
        Survey = Options.Plan.HasPeers ? ReadConditionAsync : null,
    };

    private void OpenGateway(VaultTransit? vault)
    {
        Router = CreateRouter();
        Scanners = ScanComponent.Open(_node, MetadataStore);
        BlobChanges = FeedComponent.OpenRecorder(_node, MetadataStore);
        if (Options.S3 is not { } s3)
        {
            return;
        }

        GatewayOptions options = s3.Gateway with { Signatures = Secrets.SignatureOptionsOf(s3), AccessLog = AccessLog };
        options = options with { Scanners = Scanners, RootAccessKey = Secrets.Root?.AccessKey, RateLimits = _rates };
        var listing = new ClusterBlobListing(Maps.Live, Local.Pulls);
        options = options with { HasTiers = () => SetTiers.FastNodes(Maps.Live.Current.Layout).Any() };
        var setup = new S3ComponentSetup(_node, options, Secrets.Credentials!, Router, listing)
        {
            Leads = MetadataStore.Leads,
            Seal = Seal,
            Layout = () => Maps.Live.Current.Layout,
        };
        Gateway = _node.Lifetime.Own(new LateGateway(
            WaitForStoreAndKeysAsync,
            (lifetime, metadataStore) =>
            {
                Kms = new NodeKms(_node, metadataStore, Seal, vault);
                lifetime.Drive("master keys", Kms.RunOnceAsync, NodeKms.Interval, _node.Time, _node.WorkerLog);
                QuerySetup query = Secrets.QuerySetupOf(MetadataStore);
                var known = options with { Keys = Kms.Service, AllPoliciesCheckForwarded = _checksForwarded };
                var late = setup with { Options = known, Query = query, Kms = Kms };
                return S3Component.Open(lifetime, late, metadataStore);
            },
            Workers,
            _node.Logs.CreateLogger("Ambry.Host.Gateway"),
            PrepareSiteAsync));
    }

    private async Task PrepareSiteAsync(ComponentLifetime lifetime, OpenS3 s3, CancellationToken token)
    {
        // A site's feed is on, so any other store needs no look-up.
        if (MetadataStore.Store!.Feed.IsOn)
        {
            await SiteComponent.LearnGroupAsync(s3.Sites, token);
        }

        await Secrets.ResumeAccessFileAsync(lifetime, token);
    }

    private async Task<ShardedMetadataStore> WaitForStoreAndKeysAsync(CancellationToken token)
    {
        await Secrets.WaitForKeysAsync(token);
        ShardedMetadataStore store = await MetadataStore.StoreAsync(token);
        await Local.WaitForMarkAsync(token);
        bool isChecked = MetadataStore.Place == MetadataPlace.Local;
        if (!isChecked)
        {
            await Secrets.WaitForRingAsync(store.Settings, token);
        }

        await FeedComponent.LearnStateAsync(store.Feed, token);
        await SiteComponent.RefuseCopyAsync(_node, store, Seal, token);
        _checksForwarded = await ForwardingMark.PrepareAsync(_node, store, token);
        await UndoComponent.PrepareAsync(_node, store.Trash, token);
        return store;
    }

    private void OpenMaintenance()
    {
        BlobRouter? router = Router;
        if (MetadataStore.Member is not null && Gateway is null)
        {
            OpenGarbageCollection(router ??= CreateRouter());
        }

        if (router is not null && MetadataStore.Place != MetadataPlace.None)
        {
            var listing = new ClusterBlobListing(Maps.Live, Local.Pulls);
            Maintenance = new MetadataMaintenance(_node, MetadataStore, router, listing, Seal, Local);
            Maintenance.Drive();
        }
    }

    /// <summary>A shard's leader deletes the blobs of its deleted objects, regardless of the process's roles.</summary>
    private void OpenGarbageCollection(BlobRouter router)
    {
        var garbageCollection = new LeaderGarbageCollection(_node, MetadataStore, router);
        S3Component.DriveGarbageCollection(
            _node.Lifetime, garbageCollection.RunOnceAsync, () => garbageCollection.Backlog, _node.Time, _node.Logs);
    }

    private BlobRouter CreateRouter()
    {
        ILogger<BlobRouter> logger = _node.Logs.CreateLogger<BlobRouter>();
        var router = new BlobRouter(
            Maps.Live, Local.Blobs, Options.Router, _node.Ids, _node.Time, logger, _node.Content, _node.Meters);
        S3Component.DriveDiscards(_node.Lifetime, router, _node.Time, _node.WorkerLog);
        return router;
    }

    /// <summary>Leadership that is not transferred in time moves by election.</summary>
    private async Task DrainMetadataAsync()
    {
        using var limit = new CancellationTokenSource(LeaveLimit, _node.Time);
        try
        {
            await MetadataStore.DrainAsync(limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            Log.LeadershipKept(_node.Logs.CreateLogger("Ambry.Host.Metadata"));
        }
    }

    private string? FaultOfGateway() =>
        Gateway is { IsOpen: false } ? Secrets.RingCheck?.Fault ?? "the S3 gateway is not open yet" : null;

    private string? FaultOfStorage() => (Disks is null && StorageNodes is [var only] ? only : null) switch
    {
        _ when Disks?.Content.Fault is { } loss => loss,
        _ when Disks is { Nodes: [] } => $"no disk serves: {string.Join("; ", Disks.Warnings)}",

        // `ambry dev` has one disk, so further faults repeat the first.
        { Health: { IsReady: false } health } =>
            string.Join("; ", Options.Plan.HasOwnMap ? health.Faults : [health.Faults[0]]),
        { Id: var id } when !IsInMap(id) => $"the cluster map has no node {id}",
        _ => null,
    };

    private bool IsInMap(DataNodeId id) => Maps.Live.Current.Layout.HardwareLayout.Datacenters
        .Any(dc => dc.DataNodes.Any(node => node.Hostname == id.Host && node.Port == id.Port));
}
