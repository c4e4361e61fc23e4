using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Storage.Engine;
using Ambry.Node.Fences;
using Ambry.Node.MetadataStore;
using Ambry.Node.Peers;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.DiskSets;

/// <summary>
/// The open node on one disk of a set: its stores, its fence and, once it is needed, its Raft member. Dispose closes
/// every file on the disk. Thread safe once opened; <c>_following</c> orders the changes of the map.
/// </summary>
internal sealed class SetNode : IMetadataService, IFencedMetadata, IAsyncDisposable
{
    /// <summary>The content of a few calls with the largest blob.</summary>
    private const long CopyBytesMin = 16 << 20;

    private static readonly LoopInterval MapInterval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1));
    private static readonly LoopInterval StallInterval = LoopInterval.AfterEveryRun(TimeSpan.FromMilliseconds(250));

    /// <summary>Shorter than on a node of its own, because an idle member notices no fault of its disk.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(10);

    /// <summary>A disk that has completed no call for this long gets no calls that cannot be abandoned.</summary>
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _following = new(1, 1);
    private readonly RunningSet _set;
    private readonly SetServices _services;
    private readonly NodeContext _node;
    private readonly MemberSlot _member;
    private readonly StallGuard _guard;
    private FileDisk _folder = null!;
    private StorageLoops _loops = null!;
    private volatile FileDisk? _content;
    private ClusterView? _followed;
    private bool _hasFailedToApply;

    private SetNode(RunningSet set, SetServices services, NodeContext node)
    {
        (_set, _services, _node) = (set, services, node);
        Closing = node.Lifetime.Stopping;
        _member = new MemberSlot(OpenMemberAsync, Closing);
        _guard = new StallGuard(services.Peers, () => IsMemberStalled);
    }

    public DataNodeId Id => _node.Options.Node!.Value;

    public StorageNode Storage { get; private set; } = null!;

    public NodeFence Fence { get; private set; } = null!;

    /// <summary>The router's client of this node.</summary>
    public IPeerClient Client { get; private set; } = null!;

    /// <summary>Cancelled when the node begins to close.</summary>
    public CancellationToken Closing { get; }

    public MetadataPlace Place => MetadataPlace.Member;

    public MetadataNode? Member => _member.Open;

    public ShardedMetadataStore? Store => _services.Metadata.Store;

    public int StreamsNeeded => Member?.StreamsNeeded ?? 0;

    public bool ReadsMayBlock => _folder.ReadsMayBlock || _content is { ReadsMayBlock: true };

    /// <summary>Why the disk does not serve, as the predicate of a sentence; null when it does.</summary>
    public string? Fault =>
        Storage.Disks.FirstOrDefault(disk => disk.State is DiskState.Failed or DiskState.ReadOnly) is { } bad
            ? $"{(bad.State == DiskState.Failed ? "has failed" : "is read-only")}: {bad.Reason}"
        : (_member.Fault ?? Fence.Metadata.LogFault) is { } fault ? $"has a failed metadata replica: {fault}"
        : null;

    /// <summary>By then its callers have given up. An only member has nobody to leave its shards to.</summary>
    private bool IsMemberStalled =>
        _folder.Stall > _node.Options.MetadataStore.PeerTimeouts.Answer && _set.Roster.Members.Count > 1;

    /// <exception cref="StartupException">The disk has less than its fence records.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static async Task<SetNode> OpenAsync(
        RunningSet set, SetServices services, string folder, DataNodeId id, CancellationToken token)
    {
        NodeContext process = services.Process;
        SetRoster roster = set.Roster;
        MetadataSettings metadata = process.Options.MetadataStore with
        {
            Members = roster.Members.Contains(id) ? roster.Members : [],
        };
        ServerOptions options = process.Options with
        {
            DataFolder = folder,
            Node = id,
            MetadataStore = metadata,
            AcceptedLoss = set.AcceptedLoss,
        };
        var node = new SetNode(set, services, process.ForDisk(options));
        try
        {
            await node.OpenAsync(token);
            return node;
        }
        catch
        {
            set.Content.Leave(id);
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Applies the newest cluster map. Returns 1 if it was new to this node.</summary>
    public async ValueTask<int> FollowAsync(CancellationToken token)
    {
        // The first run starts the workers, which would otherwise find their local peers closed and back off.
        await _set.Started.WaitAsync(token);
        await _following.WaitAsync(token);
        try
        {
            ClusterView view = _services.Maps.Live.Current;
            if (view == _followed || Closing.IsCancellationRequested)
            {
                return 0;
            }

            try
            {
                if (view != Storage.View || _hasFailedToApply)
                {
                    _hasFailedToApply = true;
                    await Storage.ApplyAsync(view, CancellationToken.None);
                    _hasFailedToApply = false;
                    await Fence.AdvanceAsync();
                }

                _followed = view;
                return 1;
            }
            finally
            {
                await _loops.FollowAsync();
            }
        }
        finally
        {
            _following.Release();
        }
    }

    /// <summary>The first call opens a member that waits to be added.</summary>
    public async ValueTask<MetadataAnswer> CallMetadataAsync(ReadOnlyMemory<byte> request, CancellationToken token) =>
        !IsMemberStalled
        && (Member ?? (_set.Roster.Shards > 0 ? await _member.TryOpenAsync(token) : null)) is { } member
            ? await member.CallMetadataAsync(request, token)
            : new MetadataAnswer(PeerError.ReplicaUnavailable, default, WasSent: false);

    public bool Allows(PeerRoles caller, ReadOnlyMemory<byte> request) => MetadataNode.IsAllowed(caller, request);

    public Task ServeStreamAsync(int channel, Stream stream, CancellationToken token) =>
        Member?.ServeStreamAsync(channel, stream, token) ?? Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _node.Lifetime.DisposeAsync();
        _node.Lifetime.Workers.Clear();
    }

    private async Task OpenAsync(CancellationToken token)
    {
        ComponentLifetime lifetime = _node.Lifetime;
        _folder = lifetime.Own(new FileDisk(_node.Options.DataFolder, MemoryBudget.OfProcess.DiskOptions(false)));
        Fence = lifetime.Own(await NodeFence.OpenAsync(_node, _folder, _services.Maps, token));
        await OpenStorageAsync(token);
        await Fence.BeforeMetadataAsync(Storage, token);
        lifetime.Own(_member);
        if (_node.Options.MetadataStore.Members.Count > 0
            || _folder.ListDirectories("").Contains(ProcessMetadata.Folder))
        {
            await _member.OpenAsync();
        }

        await Fence.AdvanceFromAsync(this, Storage, token);
        _node.Drive("cluster map", FollowAsync, MapInterval);
        _node.Drive("stalls", _guard.RunOnceAsync, StallInterval);
        _services.Network?.ListenFor(_node, Storage, this, () => _services.Maps.Live.Current.NodeCount);
    }

    private async Task OpenStorageAsync(CancellationToken token)
    {
        ServerOptions options = _node.Options;
        ClusterView first = _services.Maps.Live.Current;
        Fence.Content.Begin(first, Fence.Metadata);
        await _set.Content.BeginAsync(options, Fence.Content, first, _folder, token);
        var storage = new StorageNodeOptions
        {
            DurabilityMode = options.Durability,
            SegmentBytesMax = Math.Min(options.SegmentBytes, DiskSetLayout.SegmentBytesFor(_folder.TotalBytes)),
            Maintenance = options.Storage.ToMaintenance(),
            Disks = new DiskHealthOptions { CapacityIsUpperBound = true, ProbeInterval = ProbeInterval },
        };
        ILogger logger = _node.Logs.CreateLogger<StorageNode>();
        var setup = new StorageNodeSetup(first, Id, storage, _node.Ids, _node.Time, logger)
        {
            MountPrefix = options.DataFolder,
            ReplicationMetrics = _services.ReplicationMetrics,
            Meters = _node.Meters,
            Pool = _node.Content,
            Positions = Fence.Content.Positions,
            Replication = _services.Peers,
            ReplicationOptions = options.Replication,
        };
        Storage = _node.Lifetime.Own(await StorageNode.OpenAsync(setup, OpenDisk, token));
        await _set.Content.EndAsync(options, Fence.Content, Storage, token);
        Fence.Content.End(Storage);
        _loops = new StorageLoops(Storage, _node.Lifetime.Workers, _node.Time, _node.WorkerLog, Closing);
        _node.Lifetime.Own(new LoopsCloser(this));
        Client = new LocalFirstPeerClient(
            Id,
            new InProcessPeerClient(_ => Storage),
            new InProcessPeerClient(_ => _content?.Stall >= StallMax ? null : Storage),
            _node.Content,
            Math.Max(CopyBytesMin, _node.Memory.PeerContentBytes / _set.Roster.Disks.Count),
            _node.Time);
    }

    private IDisk OpenDisk(string mountPath) => _services.Layer(_content = new FileDisk(
        Path.Combine(_node.Options.DataFolder, mountPath.TrimStart('/')),
        MemoryBudget.OfProcess.DiskOptions(writesDirectly: !_node.Options.CachesUploads)));

    private async Task<MetadataNode> OpenMemberAsync()
    {
        SetRoster roster = _set.Roster;
        int sharers = Math.Max(1, roster.Members.Union(roster.Joining).Intersect(roster.Nodes).Count());
        MetadataNodeSetup setup = _services.Metadata.ToMember(_services.Layer(_folder), Id, Fence.Metadata);
        MetadataOptions options = setup.Options;
        try
        {
            return await MetadataNode.OpenAsync(
                setup with
                {
                    Client = _guard,
                    FirstMembers = _node.Options.MetadataStore.Members,
                    Options = options with
                    {
                        ShardCount = roster.Shards > 0 ? roster.Shards : options.ShardCount,
                        CacheBytes = options.CacheBytes / sharers,
                        CacheGrowthBytes = options.CacheGrowthBytes / sharers,
                        MemtableGrowthBytes = 0,
                        MemoryShare = Math.Max(options.MemoryShare / sharers, Math.Min(options.MemoryShare, 0.125)),
                        Workers = _node.Lifetime.Workers,
                    },
                },
                Closing);
        }
        catch (Exception damage) when (damage is MetadataLostException or CorruptRecordException)
        {
            throw Fence.Metadata.Refuse(damage.Message);
        }
    }

    /// <summary>Stops the storage node's loops after a change of the map that is under way.</summary>
    private sealed class LoopsCloser(SetNode node) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await node._following.WaitAsync();
            node._following.Release();
            await node._loops.DisposeAsync();
        }
    }
}
