using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Storage;
using Ambry.Node.Cluster;
using Ambry.Node.DiskSets;
using Ambry.Node.Fences;
using Ambry.Node.MetadataStore;
using Ambry.Node.Peers;
using Ambry.Node.Restore;
using Ambry.Protocol;
using Ambry.Replication;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Local;

/// <summary>
/// The nodes of a process, one for each folder, and what they share: the cluster map, the way to their peers and the
/// metadata store. The process's lifetime closes them. Thread safe once opened.
/// </summary>
internal sealed class LocalNodes
{
    public const string LockFile = "lock";

    private static readonly TimeSpan MarkPause = TimeSpan.FromSeconds(1);

    private LocalNode? _only;
    private SetPeers? _setPeers;

    private LocalNodes(NodeContext process, Func<FileDisk, IDisk> layer, FileDisk? folder, RunningSet? set)
    {
        (Layer, Folder, Set) = (layer, folder, set);
        Process = set is null ? process : process.With(set.Complete(process.Options));
        Reunion = set is null ? null : new Reunion(Process, set);
        ReplicationMetrics = set is not null && process.Meters is { } meters ? new(meters) : null;
        foreach (SetSlot slot in set?.Slots ?? [])
        {
            slot.Folder.OnDisplaced = () => Stop(process, slot.Folder.Path);
        }
    }

    /// <summary>Its options include what the folders say.</summary>
    public NodeContext Process { get; }

    /// <summary>Wraps each disk, for example to inject faults.</summary>
    public Func<FileDisk, IDisk> Layer { get; }

    /// <summary>The data folder; null in a set.</summary>
    public FileDisk? Folder { get; }

    /// <summary>Null in a process with one data folder.</summary>
    public RunningSet? Set { get; }

    /// <summary>Null in a process with one data folder.</summary>
    public Reunion? Reunion { get; }

    public ISecretFolder Secrets => Set ?? (ISecretFolder)Folder!;

    public bool AwaitsMark => Fences.Exists(fence => fence.Metadata.IsRolledBack);

    /// <summary>Whether the nodes listen nowhere, run no worker and leave their fences as they are.</summary>
    public bool OnlyReads { get; private init; }

    public ClusterMapStore Maps { get; private set; } = null!;

    /// <summary>Null without peers.</summary>
    public NodeNetwork? Network { get; private set; }

    public ProcessMetadata Metadata { get; private set; } = null!;

    /// <summary>Null if the only node creates its own.</summary>
    public ReplicationMetrics? ReplicationMetrics { get; }

    /// <summary>A disk of a set that is out of service has no node.</summary>
    public IReadOnlyList<LocalNode> All => Set?.Nodes ?? (_only is null ? [] : [_only]);

    public IReadOnlyList<StorageNode> StorageNodes => [.. All.Select(node => node.Storage).OfType<StorageNode>()];

    public IReadOnlyList<MetadataNode> Members => [.. All.Select(node => node.Member).OfType<MetadataNode>()];

    /// <summary>The member that stays open as long as the process; a set has none.</summary>
    public MetadataNode? LastingMember => _only?.Member;

    /// <summary>Why the members cannot form their groups; null when nothing is known.</summary>
    public string? MemberFault => Fences.Select(fence => fence.Metadata.Fault).OfType<string>().FirstOrDefault();

    public IPeerClient Blobs => _setPeers ?? _only!.Client ?? Network!.Client;

    public IReplicationClient Pulls => _setPeers ?? (IReplicationClient?)Network?.Client
        ?? new InProcessPeerClient(id => id == Options.Node ? _only?.Storage : null);

    /// <summary>Null for a store on one disk.</summary>
    public IMetadataClient? MetadataPeers => _setPeers ?? (IMetadataClient?)Network?.Client;

    /// <inheritdoc cref="Fence.LostKeys"/>
    public IReadOnlyList<string> LostKeys
    {
        get => [.. Fences.SelectMany(fence => fence.LostKeys).Distinct()];
        set => Fences.ForEach(fence => fence.LostKeys = value);
    }

    /// <inheritdoc cref="MetadataCheck.Restored"/>
    public RestoreMark? Restored =>
        Fences.Select(fence => fence.Metadata.Restored).FirstOrDefault(mark => mark is not null);

    /// <summary>Whether this start accepts a loss, or is the first after a restore.</summary>
    public bool FollowsLoss => Options.AcceptedLoss != AcceptedLoss.None || Restored is not null;

    /// <inheritdoc cref="NodeFence.KeepsAccepting"/>
    public bool KeepsAcceptingLosses => Fences.Exists(fence => fence.KeepsAccepting);

    /// <inheritdoc cref="MetadataCheck.HadRecords"/>
    public bool HadRecords => Fences.Exists(fence => fence.Metadata.HadRecords);

    private ServerOptions Options => Process.Options;

    private List<NodeFence> Fences => [.. All.Select(node => node.Fence)];

    /// <summary>Locks the folders, and completes those of a set. Opens no node.</summary>
    /// <exception cref="StartupException">The folders are in use, or are no usable store.</exception>
    public static async Task<LocalNodes> LockAsync(NodeContext process, Func<FileDisk, IDisk> layer) =>
        process.Options.Plan.HasSet
            ? new(process, layer, null, await RunningSet.OpenAsync(process))
            : await OfFolderAsync(process, layer, "another ambry process", onlyReads: false);

    /// <summary>Locks the folders of a stopped process, and changes nothing in them.</summary>
    /// <inheritdoc cref="LockAsync" path="/exception"/>
    public static async Task<LocalNodes> LockToReadAsync(NodeContext process) => process.Options.Plan.HasSet
        ? new(process, disk => disk, null, await SetRestore.LockAsync(process)) { OnlyReads = true }
        : await OfFolderAsync(process, disk => disk, "an ambry process: stop it first", onlyReads: true);

    /// <summary>Reads the cluster map and the credentials for peers.</summary>
    /// <exception cref="StartupException">One of them is unusable.</exception>
    public async Task ConnectAsync(CancellationToken token)
    {
        Maps = Process.Lifetime.Own(await OpenMapsAsync(token));
        Network = Options.Plan.HasPeers ? await NodeNetwork.OpenAsync(Process, Maps.Live, !OnlyReads, token) : null;
        if (OnlyReads && Network is not null)
        {
            await Network.CallBacks.RequireSilentAsync(Set?.Roster.Nodes ?? (Options.Node is { } own ? [own] : []));
        }

        _setPeers = Set is null ? null : new SetPeers(Set, Network?.Client, Process.Time);
        bool hasS3 = Options.S3 is not null;
        Metadata = new ProcessMetadata(
            Options.MetadataStore,
            new(MetadataPeers, Options.Durability, hasS3, Process.Ids, Process.Time, Process.Logs, Process.Meters)
            {
                Workers = Process.Lifetime.Workers,
                Local = this,
            });
    }

    /// <summary>Opens the nodes. Call it after <see cref="ConnectAsync"/>.</summary>
    /// <inheritdoc cref="LocalNode.OpenAsync" path="/param|/exception"/>
    public async Task OpenAsync(Func<Task> onMetadata, CancellationToken token)
    {
        if (Set is not null)
        {
            await Process.Lifetime.Own(new SetSupervision(Set, this)).StartAsync(token);
            await onMetadata();
        }
        else
        {
            LocalNode only = _only = new LocalNode(this, Process, Folder!);
            await only.OpenAsync(onMetadata, token);
            if (!OnlyReads)
            {
                await only.FollowAsync(token);
                Maps.Use(async (_, stop) => await only.FollowAsync(stop));
            }
        }

        if (StorageNodes is [_, ..] nodes)
        {
            OpenFileLimit.Compare(nodes.Sum(node => node.Replicas.Count), Process.Logs.CreateLogger("Ambry.Host"));
        }
    }

    /// <summary>Opens the folder for the access log, the jobs and the history, with threads of its own.</summary>
    public IDisk OpenHome() => Process.Lifetime.Own(new HomeDisk(() => Set is null ? Options.DataFolder : Set.Home));

    /// <summary>Records the present positions. A failure is logged: an older fence only detects less.</summary>
    public Task AdvanceFencesAsync() => Task.WhenAll(Fences.Select(fence => fence.AdvanceAsync()));

    /// <summary>Waits until the metadata store records an accepted loss, before which no scan may run.</summary>
    public async Task WaitForMarkAsync(CancellationToken token)
    {
        while (AwaitsMark)
        {
            await Task.Delay(MarkPause, Process.Time, token);
        }
    }

    private static async Task<LocalNodes> OfFolderAsync(
        NodeContext process, Func<FileDisk, IDisk> layer, string owner, bool onlyReads)
    {
        FileDisk folder = LockFolder(process, owner);
        if (await folder.TryReadAllAsync(StoreFork.FileName, ClusterMapStore.JsonBytesMax, default) is { } fork)
        {
            process = process.With(StoreFork.Parse(TextFile.Decode(fork)).Apply(process.Options));
        }

        return new(process, layer, folder, null) { OnlyReads = onlyReads };
    }

    private static FileDisk LockFolder(NodeContext process, string owner)
    {
        // Followers read the log of a Raft member, so it keeps the page cache.
        ServerOptions options = process.Options;
        bool isDirect = !options.CachesUploads && options.MetadataStore.Place == MetadataPlace.Local;
        var disk = process.OpenFolder(isDirect);
        process.Lifetime.Own(disk.TryOwn(LockFile, () => Stop(process, options.DataFolder))
            ?? throw new StartupException($"{options.DataFolder} is held by {owner}."));
        return disk;
    }

    private static void Stop(NodeContext process, string folder) =>
        process.Refusal.TrySetResult($"another ambry process has taken over {folder}.");

    private async Task<ClusterMapStore> OpenMapsAsync(CancellationToken token)
    {
        ILogger logger = Process.Logs.CreateLogger("Ambry.Host.ClusterMap");
        if (Set is not null)
        {
            return new ClusterMapStore(Set.WriteMapAsync, new ClusterView(Set.Layout, Options.DataCenter), logger);
        }

        return Options.Plan.HasOwnMap
            ? await ClusterMapStore.OpenAsync(Folder!, Options.FirstClusterMap, Options.DataCenter, logger, token)
            : ClusterMapStore.Fixed(Folder!, await DevLayout.LoadAsync(Folder!, token), logger);
    }
}
