using System.Diagnostics.Metrics;
using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Gateway;
using Ambry.Host.Cluster;
using Ambry.Host.Components;
using Ambry.Host.Configuration;
using Ambry.Host.Credentials;
using Ambry.Host.Jobs;
using Ambry.Host.MetadataStore;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Network;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.S3.Auth;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// The components of one cluster process: always the cluster map and transport, and, by role, a storage node with its
/// peer listener, or a router with metadata store and S3 gateway. Stop all requests before Dispose, which closes them
/// top down.
/// </summary>
internal sealed class ServerNode : IAsyncDisposable
{
    private const string LockFile = "lock";

    /// <summary>The content memory limit of the peer listener.</summary>
    private const long PeerContentBytes = 64L * 1024 * 1024;

    /// <summary>How soon a gateway or a restarted node learns of a map change.</summary>
    private static readonly LoopInterval MapInterval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1));

    /// <summary>Longer than an election takes.</summary>
    private static readonly TimeSpan LeaveLimit = TimeSpan.FromSeconds(5);

    private readonly ServerOptions _options;
    private readonly Func<FileDisk, IDisk> _layer;
    private readonly ILoggerFactory _logs;
    private readonly IMeterFactory _meters;
    private readonly ComponentLifetime _parts;
    private readonly TimeProvider _time = TimeProvider.System;
    private readonly RandomIdSource _ids = new();
    private readonly List<string> _places = [];
    private readonly ContentPool _content;
    private TcpPeerClient _peers = null!;
    private PeerListener? _listener;

    private ServerNode(
        ServerOptions options, Func<FileDisk, IDisk> layer, ILoggerFactory logs, IMeterFactory meters)
    {
        _options = options;
        _layer = layer;
        _logs = logs;
        _meters = meters;
        _parts = new ComponentLifetime(logs.CreateLogger("Ambry.Host.Components"));
        _content = new ContentPool(
            (options.Node is null ? 0 : PeerContentBytes)
            + (options.Has(NodeRole.Gateway) ? options.RouterMemoryBytes : 0));
    }

    public ClusterMapStore Maps { get; private set; } = null!;

    /// <summary>Null unless map edits are committed through a replicated metadata store.</summary>
    public SharedClusterMap? SharedMap { get; private set; }

    public ProcessMetadata MetadataStore { get; private set; } = null!;

    /// <summary>Seals the secrets in the metadata store.</summary>
    public SecretSeal Seal { get; private set; } = SecretSeal.None;

    /// <summary>Long-running admin jobs.</summary>
    public AdminJobs Jobs { get; private set; } = null!;

    /// <summary>Null without the data role.</summary>
    public StorageNode? Storage { get; private set; }

    /// <summary>Null without the gateway role.</summary>
    public BlobRouter? Router { get; private set; }

    /// <summary>Null when this process serves no S3 clients.</summary>
    public LateGateway? Gateway { get; private set; }

    /// <summary>The listeners and their addresses, for the log.</summary>
    public IReadOnlyList<string> Places => _places;

    /// <summary>The id generator.</summary>
    public IIdSource Ids => _ids;

    /// <summary>Why this process should not be sent requests, in one line; null when it should.</summary>
    public string? Fault => MetadataStore.Fault ?? Maps.Fault ?? FaultOfStorage() ?? FaultOfGateway();

    /// <summary>
    /// Why uploads are rejected, in one line; null when they are accepted, or without the gateway role.
    /// </summary>
    public string? WriteFault => Router?.WriteFault;

    /// <summary>One line per problem that needs an operator's attention but does not stop serving.</summary>
    public IReadOnlyList<string> Warnings => PeerWarnings.Of(_options, _listener?.UnprovenPeers ?? []);

    /// <param name="layer">See <see cref="ServerCommand.Create"/>.</param>
    /// <exception cref="StartupException">A resource is unusable or cannot be opened.</exception>
    public static Task<ServerNode> OpenAsync(
        ServerOptions options,
        Func<FileDisk, IDisk> layer,
        ILoggerFactory logs,
        IMeterFactory meters,
        CancellationToken token) => Opening.RunAsync(
        new ServerNode(options, layer, logs, meters),
        static (node, opening) => node.OpenPartsAsync(opening),
        options.DataFolder,
        token);

    /// <summary>Compacts every partition now; null while a round is running, or without the data role.</summary>
    public async Task<CompactionRound?> TryCompactAsync(CancellationToken token)
    {
        if (Storage is null)
        {
            return null;
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, _parts.Stopping);
        return await Storage.Maintenance.TryCompactAsync(stop.Token);
    }

    /// <summary>
    /// Transfers leadership, directs peers to other nodes, and waits until their in-flight requests finish or are
    /// aborted.
    /// </summary>
    public async Task DrainPeersAsync()
    {
        await DrainMetadataAsync();
        await (_listener?.DrainAsync(CancellationToken.None) ?? Task.CompletedTask);
    }

    public ValueTask DisposeAsync() => _parts.DisposeAsync();

    private async Task OpenPartsAsync(CancellationToken token)
    {
        var disk = _parts.Own(new FileDisk(_options.DataFolder));
        _parts.Own(disk.TryLock(LockFile)
            ?? throw new StartupException($"{_options.DataFolder} is held by another ambry process."));
        Maps = _parts.Own(await ClusterMapStore.OpenAsync(
            disk, _options.FirstClusterMap, _options.DataCenter, _logs.CreateLogger("Ambry.Host.ClusterMap"), token));
        var services = new NetworkServices(
            _time, _logs.CreateLogger("Ambry.Network"), new NetworkMetrics(_meters))
        {
            Pool = _content,
        };
        PeerIdentity identity = await PeerIdentity.OpenAsync(
            _options, _parts, _time, _logs.CreateLogger("Ambry.Host.Peers"), token);
        _peers = _parts.Own(new TcpPeerClient(
            new TcpPeerClientOptions { Tls = identity.Tls, Secrets = identity.Secrets, Routes = _options.Routes },
            services));
        if (_options.Has(NodeRole.Data))
        {
            await OpenStorageAsync(_options.Node!.Value, await MountRegister.OpenAsync(disk, _ids, token), token);
        }

        await OpenMetadataAsync(_layer(disk), token);
        OpenListener(identity, services);
        CredentialCache? accounts = await OpenFollowersAsync(disk, token);
        if (_options.Has(NodeRole.Gateway))
        {
            OpenGateway(accounts);
        }

        if (MetadataStore.Member is not null && Gateway is null)
        {
            OpenGarbageCollection();
        }

        Jobs = _parts.Own(new AdminJobs(_time, _ids, _logs.CreateLogger("Ambry.Host.Jobs")));
        var poller = new ClusterMapPoller(Maps, _peers, _options.Node, _ids);
        _parts.Drive("cluster map", poller.RunOnceAsync, MapInterval, _time, _logs.CreateLogger("Ambry.Host.Workers"));
    }

    private async Task OpenStorageAsync(DataNodeId self, MountRegister mounts, CancellationToken token)
    {
        var storage = new StorageNodeOptions
        {
            DurabilityMode = _options.Durability,
            SegmentBytesMax = _options.SegmentBytes,
            ReserveSpace = _options.ReserveSpace,
            Maintenance = _options.Storage.ToMaintenance(),
        };
        var setup = new StorageNodeSetup(
            Maps.Live.Current, self, storage, _ids, _time, _logs.CreateLogger<StorageNode>())
        {
            Meters = _meters,
            Pool = _content,
            Mounts = mounts,
            Replication = _peers,
            ReplicationOptions = _options.Replication,
        };
        Storage = _parts.Own(await StorageNode.OpenAsync(setup, OpenDisk, token));
        var loops = _parts.Own(new StorageLoops(
            Storage, _time, _logs.CreateLogger("Ambry.Host.Workers"), _parts.Stopping));
        await loops.FollowAsync();
        OpenFileLimit.Compare(Storage.Replicas.Count, _logs.CreateLogger("Ambry.Host"));
        await mounts.NoteAsync(MountPathsOf(setup.View), OpenDisk, token);
        Maps.Use(async (view, stop) =>
        {
            try
            {
                await Storage.ApplyAsync(view, stop);
                await mounts.NoteAsync(MountPathsOf(view), OpenDisk, stop);
            }
            finally
            {
                await loops.FollowAsync();
            }
        });
    }

    private async Task OpenMetadataAsync(IDisk disk, CancellationToken token)
    {
        var setup = new ProcessMetadataSetup(
            _peers, _options.Durability, _options.S3 is not null, _ids, _time, _logs, _meters);
        MetadataStore = new ProcessMetadata(_options.MetadataStore, setup);
        await MetadataStore.OpenOwnAsync(_parts, disk, _options.Node, token);
    }

    private void OpenListener(PeerIdentity identity, NetworkServices services)
    {
        if (_options.PeerListen is not { } listen)
        {
            return;
        }

        var options = new PeerListenerOptions
        {
            Listen = listen.ToEndPoint(),
            Tls = identity.Tls,
            Secrets = identity.Secrets,
            Node = _options.Node,
        };
        _listener = _parts.Own(new PeerListener(options, Storage, MetadataStore.Member, services));
        StartListener(_listener, listen);
        if (_options.TakesStrangers && !listen.IsLoopback)
        {
            Log.PeersUnproven(_logs.CreateLogger("Ambry.Host.Peers"), $"{listen.Host}:{listen.Port}");
        }

        _places.Add($"peers {listen.Host}:{listen.Port}");
    }

    /// <summary>Subscribes to the access keys and the cluster map in the metadata store's settings.</summary>
    /// <returns>Null without an S3 listener.</returns>
    private async Task<CredentialCache?> OpenFollowersAsync(FileDisk disk, CancellationToken token)
    {
        ILogger logger = _logs.CreateLogger("Ambry.Host.Credentials");
        bool isAlone = MetadataStore.Place == MetadataPlace.Local;
        var ring = new KeyRingFile(disk, _options.KeyRing, Environment.GetEnvironmentVariable);
        Seal = new SecretSeal(isAlone ? await ring.ReadOrMakeAsync(token) : await ring.ReadAsync(token), isAlone);
        CredentialCache? accounts = null;
        RootKeyFile? rootKeys = null;
        if (_options.S3 is not null)
        {
            RootCredentials root = await RootCredentials.LoadAsync(disk, Environment.GetEnvironmentVariable, token);
            accounts = S3Component.OpenAccounts(root, Seal, _logs);
            rootKeys = root.FromEnvironment ? null : new RootKeyFile(disk, accounts, logger);
            MetadataStore.Follow(UserRecord.Prefix, accounts.RefreshAsync);
            MetadataStore.Follow(CredentialRecord.Prefix, accounts.RefreshAsync);
        }

        var maintenance = new SecretMaintenance(Seal, ring, logger)
        {
            RootKeys = rootKeys,
            Accounts = accounts,
            Settings = () => MetadataStore.Settings,
            Alone = () => MetadataStore.Store as LocalMetadataStore,
        };

        if (_options.MetadataStore.Place is MetadataPlace.Member or MetadataPlace.Client)
        {
            MetadataStore.Follow(
                SharedClusterMap.SettingName, (settings, _, stop) => ShareMap(settings).RefreshAsync(stop));
        }

        MetadataStore.Drive(_parts);
        _parts.Drive(
            "secrets",
            maintenance.RunOnceAsync,
            SecretMaintenance.Pace,
            _time,
            _logs.CreateLogger("Ambry.Host.Workers"));
        return accounts;
    }

    private SharedClusterMap ShareMap(ISystemSettings settings) => SharedMap ??= new SharedClusterMap(
        settings, Maps, _logs.CreateLogger("Ambry.Host.ClusterMap"));

    private static void StartListener(PeerListener listener, ListenAddress listen)
    {
        try
        {
            listener.Start();
        }
        catch (System.Net.Sockets.SocketException fault)
        {
            throw new StartupException(
                $"cannot listen at {listen.Host}:{listen.Port} ({fault.Message}); see {ServerSettings.NodePort.Name}.",
                fault);
        }
    }

    private void OpenGateway(CredentialCache? accounts)
    {
        var routing = new RouterOptions { MemoryBudgetBytes = _options.RouterMemoryBytes };
        Router = CreateRouter(routing);
        if (_options.S3 is not { } s3)
        {
            return;
        }

        var options = new GatewayOptions
        {
            Region = s3.Region,
            Domains = s3.Domains,
            Cors = new CorsOptions { AllowedOrigins = s3.CorsOrigins },
            LogsRequests = s3.LogsRequests,
            Signatures = new SignatureOptions { OldUrlLifeMax = s3.OldUrlLifeMax },
        };
        var setup = new S3ComponentSetup(
            options,
            accounts!,
            Router,
            new ClusterBlobCatalogue(Maps.Live, _peers),
            _ids,
            _time,
            _logs,
            _meters)
        {
            AbandonedUploadsAfter = s3.AbandonedUploadsAfter,
            Leads = MetadataStore.Leads,
        };
        Gateway = _parts.Own(new LateGateway(
            MetadataStore,
            (parts, metadataStore) => S3Component.Open(parts, setup, metadataStore),
            _logs.CreateLogger("Ambry.Host.Gateway")));
    }

    /// <summary>A shard's leader deletes the blobs of its deleted objects, regardless of the process's roles.</summary>
    private void OpenGarbageCollection()
    {
        var garbageCollection = new LeaderGarbageCollection(
            MetadataStore, Router ?? CreateRouter(new RouterOptions()), _meters, _time, _logs);
        S3Component.DriveGarbageCollection(_parts, garbageCollection.RunOnceAsync, _time, _logs);
    }

    private BlobRouter CreateRouter(RouterOptions options)
    {
        var router = new BlobRouter(
            Maps.Live, _peers, options, _ids, _time, _logs.CreateLogger<BlobRouter>(), _content, _meters);
        S3Component.DriveDiscards(_parts, router, _time, _logs.CreateLogger("Ambry.Host.Workers"));
        return router;
    }

    /// <summary>Leadership that is not transferred in time moves by election.</summary>
    private async Task DrainMetadataAsync()
    {
        using var limit = new CancellationTokenSource(LeaveLimit, _time);
        try
        {
            await MetadataStore.DrainAsync(limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            Log.LeadershipKept(_logs.CreateLogger("Ambry.Host.Mapping"));
        }
    }

    /// <summary>
    /// A relative mount path is a folder of this process, created when missing, for running many nodes on one machine.
    /// An absolute path must exist: creating it would hide a missing mount.
    /// </summary>
    private IDisk OpenDisk(string mountPath) => Path.IsPathRooted(mountPath) && !Directory.Exists(mountPath)
        ? throw new DirectoryNotFoundException($"{mountPath} is missing: a disk has to be mounted there.")
        : _layer(new FileDisk(Path.GetFullPath(mountPath, _options.DataFolder)));

    /// <summary>The mount paths that must exist on this node, with or without replicas.</summary>
    private IEnumerable<string> MountPathsOf(ClusterView view) => view.Layout.HardwareLayout.Datacenters
        .SelectMany(dc => dc.DataNodes)
        .Where(node => _options.Node is { } self && node.Hostname == self.Host && node.Port == self.Port)
        .SelectMany(node => node.Disks)
        .Select(disk => disk.MountPath)
        .Where(Path.IsPathRooted);

    private string? FaultOfGateway() => Gateway is { IsOpen: false } ? "the S3 gateway is not open yet" : null;

    private string? FaultOfStorage() => Storage switch
    {
        { Health: { IsReady: false } health } => string.Join("; ", health.Faults),
        { Id: var id } when !IsInMap(id) => $"the cluster map has no node {id}",
        _ => null,
    };

    private bool IsInMap(DataNodeId id) => Maps.Live.Current.Layout.HardwareLayout.Datacenters
        .Any(dc => dc.DataNodes.Any(node => node.Hostname == id.Host && node.Port == id.Port));
}
