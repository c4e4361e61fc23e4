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
/// metadata store. The process's lifetime closes them. A subclass adds what its shape decides. Thread safe once
/// opened.
/// </summary>
internal abstract class LocalNodes(NodeContext process, bool onlyReads)
{
    public const string LockFile = "lock";

    private static readonly TimeSpan MarkPause = TimeSpan.FromSeconds(1);

    /// <summary>Its options include what the folders say.</summary>
    public NodeContext Process { get; } = process;

    /// <summary>The data folder; null in a set.</summary>
    public virtual IFolderDisk? Folder => null;

    /// <summary>Null in a process with one data folder.</summary>
    public virtual RunningSet? Set => null;

    /// <summary>Null in a process with one data folder.</summary>
    public virtual Reunion? Reunion => null;

    public abstract ISecretFolder Secrets { get; }

    public bool AwaitsMark => Fences.Exists(fence => fence.Metadata.IsRolledBack);

    /// <summary>Whether the nodes listen nowhere, run no worker and leave their fences as they are.</summary>
    public bool OnlyReads => onlyReads;

    public ClusterMapStore Maps { get; private set; } = null!;

    public MachineLiveness Liveness { get; private set; } = null!;

    /// <summary>Null without peers.</summary>
    public NodeNetwork? Network { get; private set; }

    public ProcessMetadata Metadata { get; private set; } = null!;

    /// <summary>Null if the only node creates its own.</summary>
    public virtual ReplicationMetrics? ReplicationMetrics => null;

    /// <summary>A disk of a set that is out of service has no node.</summary>
    public abstract IReadOnlyList<LocalNode> All { get; }

    public IReadOnlyList<StorageNode> StorageNodes => [.. All.Select(node => node.Storage).OfType<StorageNode>()];

    public IReadOnlyList<MetadataNode> Members => [.. All.Select(node => node.Member).OfType<MetadataNode>()];

    /// <summary>The member that stays open as long as the process; a set has none.</summary>
    public virtual MetadataNode? LastingMember => null;

    /// <summary>Why the members cannot form their groups; null when nothing is known.</summary>
    public string? MemberFault => Fences.Select(fence => fence.Metadata.Fault).OfType<string>().FirstOrDefault();

    /// <summary>Why the disks keep the process from serving, in one line; null when they do not.</summary>
    public abstract string? StorageFault { get; }

    public abstract IPeerClient Blobs { get; }

    public abstract IReplicationClient Pulls { get; }

    /// <summary>Null for a store on one disk.</summary>
    public abstract IMetadataClient? MetadataPeers { get; }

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

    protected ServerOptions Options => Process.Options;

    /// <summary>The names of this process's nodes in the cluster map.</summary>
    protected abstract IEnumerable<DataNodeId> Names { get; }

    /// <summary>The folder for the access log, the jobs and the history; null while no disk serves.</summary>
    protected abstract string? HomeFolder { get; }

    private List<NodeFence> Fences => [.. All.Select(node => node.Fence)];

    /// <summary>Locks the folders, and completes those of a set. Opens no node.</summary>
    /// <exception cref="StartupException">The folders are in use, or are no usable store.</exception>
    public static async Task<LocalNodes> LockAsync(NodeContext process) => process.Options.Plan.HasSet
        ? new SetNodes(process, await RunningSet.OpenAsync(process), onlyReads: false)
        : await FolderNodes.LockAsync(process, onlyReads: false);

    /// <summary>Locks the folders of a stopped process, and changes nothing in them.</summary>
    /// <inheritdoc cref="LockAsync" path="/exception"/>
    public static async Task<LocalNodes> LockToReadAsync(NodeContext process) => process.Options.Plan.HasSet
        ? new SetNodes(process, await SetRestore.LockAsync(process), onlyReads: true)
        : await FolderNodes.LockAsync(process, onlyReads: true);

    /// <summary>Reads the cluster map and the credentials for peers.</summary>
    /// <exception cref="StartupException">One of them is unusable.</exception>
    public async Task ConnectAsync(CancellationToken token)
    {
        Maps = Process.Lifetime.Own(await OpenMapsAsync(Process.Logs.CreateLogger("Ambry.Host.ClusterMap"), token));
        Liveness = new MachineLiveness(Process.Time, node => Maps.Live.Current.MachineOf(node));
        Network = Options.Plan.HasPeers ? await NodeNetwork.OpenAsync(Process, Maps.Live, !OnlyReads, token) : null;
        if (OnlyReads && Network is not null)
        {
            await Network.CallBacks.RequireSilentAsync(Names);
        }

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
        await OpenNodesAsync(onMetadata, token);
        if (StorageNodes is [_, ..] nodes)
        {
            OpenFileLimit.Compare(nodes.Sum(node => node.Replicas.Count), Process.Logs.CreateLogger("Ambry.Host"));
        }
    }

    /// <summary>Opens the folder for the access log, the jobs and the history, with threads of its own.</summary>
    public IDisk OpenHome() => Process.Lifetime.Own(new HomeDisk(Process.Machine.Files, () => HomeFolder));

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

    /// <summary>Ends a process whose folder another one has taken.</summary>
    protected static void Stop(NodeContext process, string folder) =>
        process.Refusal.TrySetResult($"another ambry process has taken over {folder}.");

    protected abstract Task<ClusterMapStore> OpenMapsAsync(ILogger logger, CancellationToken token);

    /// <inheritdoc cref="LocalNode.OpenAsync" path="/param|/exception"/>
    protected abstract Task OpenNodesAsync(Func<Task> onMetadata, CancellationToken token);
}
