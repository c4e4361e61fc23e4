using Ambry.ClusterMap;
using Ambry.ClusterMap.Planning;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Metadata.Storage.Engine;
using Ambry.Node.DiskSets;
using Ambry.Node.Fences;
using Ambry.Node.Layout;
using Ambry.Node.MetadataStore;
using Ambry.Node.Peers;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Ambry.Server;

namespace Ambry.Node.Local;

/// <summary>
/// The node in one folder of a process: its fence and, by role, its stores and its part of the metadata store. Thread
/// safe once opened.
/// </summary>
internal sealed class LocalNode : IMetadataService
{
    /// <summary>The content of a few calls with the largest blob.</summary>
    private const long CopyBytesMin = 16 << 20;

    private static readonly LoopInterval MapInterval =
        LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1)).OrUntilWork();
    private static readonly LoopInterval StallInterval =
        LoopInterval.AfterEveryRun(TimeSpan.FromMilliseconds(250)).OrEveryTick();

    /// <summary>A disk that has completed no call for this long gets no calls that cannot be abandoned.</summary>
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(2);

    private readonly LocalNodes _local;
    private readonly NodeContext _node;
    private readonly FileDisk _folder;
    private readonly LocalStorage _storage;
    private readonly MemberSlot _member;
    private readonly StallGuard? _guard;
    private long _folderFreeBytes;

    /// <param name="node">Its lifetime closes the node.</param>
    public LocalNode(LocalNodes local, NodeContext node, FileDisk folder)
    {
        (_local, _node, _folder) = (local, node, folder);
        Closing = node.Lifetime.Stopping;
        _storage = new LocalStorage(local, node);
        Mirrors = new MirrorWorker(folder, () => _storage.Disks);
        Device = Options.DiskSet?.FindDevice(Options.DataFolder);
        _member = new MemberSlot(OpenMemberAsync, node.Time, Closing);
        _guard = Set is null ? null : new StallGuard(local.MetadataPeers!, () => IsMemberStalled);
    }

    public DataNodeId Id => Options.Node!.Value;

    /// <summary>Null without the data role.</summary>
    public StorageNode? Storage => _storage.Node;

    public string Folder => Options.DataFolder;

    /// <summary>The free space of a set's disk without replicas, which no store measures; otherwise null.</summary>
    public long? UnusedDiskFreeBytes => IsUnusedDisk ? Volatile.Read(ref _folderFreeBytes) : null;

    /// <summary>Null outside a set.</summary>
    public FolderDevice? Device { get; }

    public MirrorWorker Mirrors { get; }

    public NodeFence Fence { get; private set; } = null!;

    /// <summary>The router's client of this node; null without the data role.</summary>
    public IPeerClient? Client { get; private set; }

    /// <summary>Cancelled when the node begins to close.</summary>
    public CancellationToken Closing { get; }

    public MetadataPlace Place => Options.MetadataStore.Place;

    /// <summary>Null unless the node is a Raft member.</summary>
    public MetadataNode? Member => _member.Open;

    public bool HasMember => Member is not null;

    /// <summary>Null until the metadata store is available.</summary>
    public ShardedMetadataStore? Store => _local.Metadata.Store;

    public int StreamsNeeded => Member?.StreamsNeeded ?? 0;

    public bool ReadsMayBlock => (Place is MetadataPlace.Local or MetadataPlace.Member && _folder.ReadsMayBlock)
        || _storage.Disks.Any(static disk => disk.ReadsMayBlock);

    /// <summary>Why the disk of a set does not serve, as the predicate of a sentence; null when it does.</summary>
    public string? Fault =>
        Storage?.Disks.FirstOrDefault(disk => disk.State is DiskState.Failed or DiskState.ReadOnly) is { } bad
            ? $"{(bad.State == DiskState.Failed ? "has failed" : "is read-only")}: {bad.Reason}"
        : (_member.Fault ?? Fence.Metadata.LogFault) is { } fault ? $"has a failed metadata replica: {fault}"
        : Member is { HasFailedGroup: true } ? "has a metadata replica with a stopped shard; see the log"
        : null;

    /// <summary>Why disks or replicas do not serve, or lack records. Only a node that reads has them.</summary>
    public IReadOnlyList<string> Gaps { get; private set; } = [];

    private ServerOptions Options => _node.Options;

    private RunningSet? Set => _local.Set;

    private bool IsUnusedDisk => Set is not null && Storage?.Disks is null or [];

    /// <summary>By then its callers have given up. An only member has nobody to leave its shards to.</summary>
    private bool IsMemberStalled =>
        _folder.Stall > Options.MetadataStore.PeerTimeouts.Answer && Set?.Roster.Members.Count > 1;

    /// <summary>Opens one disk of a set, with a lifetime of its own that <see cref="CloseAsync"/> ends.</summary>
    /// <exception cref="StartupException">The disk has less than its fence records.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static async Task<LocalNode> OpenDiskAsync(
        LocalNodes local, string folder, DataNodeId id, CancellationToken token)
    {
        (RunningSet set, ServerOptions shared) = (local.Set!, local.Process.Options);
        IReadOnlyList<DataNodeId> members = set.Roster.Members;
        NodeContext own = local.Process.ForDisk(shared with
        {
            DataFolder = folder,
            Node = id,
            MetadataStore = shared.MetadataStore with { Members = members.Contains(id) ? members : [] },
            AcceptedLoss = set.AcceptedLoss,
        });
        try
        {
            FileDisk disk = own.OpenFolder(writesDirectly: false);
            var node = new LocalNode(local, own, disk);
            await node.OpenAsync(onMetadata: () => Task.CompletedTask, token);
            return node;
        }
        catch
        {
            set.Content.Leave(id);
            await CloseDiskAsync(own);
            throw;
        }
    }

    /// <param name="onMetadata">May refuse the start once the metadata is open, before the fence advances.</param>
    /// <exception cref="StartupException">The node has less than its fence records.</exception>
    public async Task OpenAsync(Func<Task> onMetadata, CancellationToken token)
    {
        Fence = _node.Lifetime.Own(await NodeFence.OpenAsync(_node, _folder, _local.Maps, token));
        if (_local.OnlyReads)
        {
            await OpenToReadAsync(token);
            return;
        }

        // Opening a log reserves space. A delete needs the metadata log, so that log is served first on a tight disk.
        // A Raft member opens last instead, because it calls its peers at once and must then listen.
        if (Place == MetadataPlace.Member)
        {
            await OpenStorageAsync(token);
        }

        await OpenMetadataAsync(token);
        await onMetadata();
        if (Place != MetadataPlace.Member)
        {
            await OpenStorageAsync(token);
        }

        await Fence.AdvanceFromAsync(this, Storage, token);
        if (Options.Plan.HasOwnMap || Mirrors.Mirrored.Any())
        {
            _node.Drive("btrfs mirrors", Mirrors.RunOnceAsync, MirrorWorker.Interval);
        }

        if (_guard is not null)
        {
            await MeasureUnusedDiskAsync();
            _node.Drive("cluster map", FollowAsync, MapInterval);
            _node.Drive("stalls", _guard.RunOnceAsync, StallInterval);
        }

        _local.Network?.Listen(_node, Storage, Set is null ? Member : this, () => _local.Maps.Live.Current.NodeCount);
    }

    /// <inheritdoc cref="LocalStorage.FollowAsync"/>
    public async ValueTask<int> FollowAsync(CancellationToken token)
    {
        if (Set is not null)
        {
            // The first run starts the workers, which would otherwise find their local peers closed and back off.
            await Set.Started.WaitAsync(token);
        }

        int changes = await _storage.FollowAsync(Fence, token);
        await MeasureUnusedDiskAsync();
        return changes;
    }

    /// <summary>The first call opens a member that waits to be added.</summary>
    public async ValueTask<MetadataAnswer> CallMetadataAsync(ReadOnlyMemory<byte> request, CancellationToken token) =>
        !IsMemberStalled
        && (Member ?? (Set?.Roster.Shards > 0 ? await _member.TryOpenAsync(token) : null)) is { } member
            ? await member.CallMetadataAsync(request, token)
            : new MetadataAnswer(PeerError.ReplicaUnavailable, default, WasSent: false);

    public bool Allows(PeerRoles caller, ReadOnlyMemory<byte> request) => MetadataNode.IsAllowed(caller, request);

    public Task ServeStreamAsync(int channel, Stream stream, CancellationToken token) =>
        Member?.ServeStreamAsync(channel, stream, token) ?? Task.CompletedTask;

    /// <summary>Closes every file on the disk of a set.</summary>
    public Task CloseAsync() => CloseDiskAsync(_node);

    private static async Task CloseDiskAsync(NodeContext disk)
    {
        await disk.Lifetime.DisposeAsync();
        disk.Lifetime.Workers.Clear();
    }

    private async ValueTask MeasureUnusedDiskAsync()
    {
        if (!IsUnusedDisk)
        {
            return;
        }

        try
        {
            await _local.Layer(_folder).CallAsync(disk => Volatile.Write(ref _folderFreeBytes, disk.FreeBytes));
        }
        catch (IOException)
        {
            // The disk's supervisor reports the fault.
            Volatile.Write(ref _folderFreeBytes, 0);
        }
    }

    private async Task OpenStorageAsync(CancellationToken token)
    {
        if (!Options.Has(NodeRole.Data))
        {
            return;
        }

        ClusterView first = _local.Maps.Live.Current;
        Fence.Content.Begin(first, Fence.Metadata);
        if (Set is not null)
        {
            await Set.Content.BeginAsync(Options, Fence.Content, first, _folder, token);
        }

        StorageNode storage = await _storage.OpenAsync(_folder, first, Fence.Content.Positions, token);
        if (Set is not null)
        {
            await Set.Content.EndAsync(Options, Fence.Content, storage, token);
        }

        Fence.Content.End(storage);
        Client = CreateClient(storage);
    }

    private async Task OpenToReadAsync(CancellationToken token)
    {
        if (!Options.Has(NodeRole.Data))
        {
            return;
        }

        // A missing replica must not be created empty, but an older copy still has backups to offer.
        var recorded = Fence.Content.Positions.All.Where(entry => entry.Value.IsOnlyCopy).ToDictionary();
        var positions = new ReplicaPositions(
            recorded.Select(entry => KeyValuePair.Create(entry.Key, entry.Value with { Lsn = 0 })));
        StorageNode storage = await _storage.OpenAsync(_folder, _local.Maps.Live.Current, positions, token);
        Client = CreateClient(storage);
        IEnumerable<string> older = storage.Replicas
            .Where(replica => replica.IsServing && replica.LastLsn < recorded.GetValueOrDefault(replica.Partition).Lsn)
            .Select(replica => $"partition {replica.Partition} is an older copy, and may lack the newest backup");
        Gaps = [.. storage.Health.Faults.Concat(older).Select(gap => Set is null ? gap : $"{_folder.Name}: {gap}")];
    }

    /// <summary>A replica that is one of several is isolated like a remote one.</summary>
    private IPeerClient CreateClient(StorageNode storage)
    {
        var direct = new InProcessPeerClient(id => id == storage.Id ? storage : null);
        IPeerClient? overflow = Set is null
            ? _local.Network?.Client
            : new InProcessPeerClient(_ => _storage.Disks is [.., var disk] && disk.Stall >= StallMax ? null : storage);
        long bytes = _node.Memory.PeerContentBytes;
        bytes = Set is null ? bytes : Math.Max(CopyBytesMin, bytes / Set.Roster.Disks.Count);
        return overflow is null
            ? direct
            : new LocalFirstPeerClient(Id, direct, overflow, _node.Content, bytes, _node.Time);
    }

    private async Task OpenMetadataAsync(CancellationToken token)
    {
        await Fence.BeforeMetadataAsync(Storage, token);
        if (Place == MetadataPlace.Local)
        {
            await ExplainDamageAsync(
                _local.Metadata.OpenOwnAsync(_node.Lifetime, _local.Layer(_folder), Fence.Metadata, token));
        }
        else if (Place == MetadataPlace.Member)
        {
            _node.Lifetime.Own(_member);
            if (Set is null || Options.MetadataStore.Members.Count > 0
                || _folder.ListDirectories("").Contains(ProcessMetadata.Folder))
            {
                // A full disk of a set serves without its member, because only its compaction can make room.
                if (await _member.TryOpenAsync(token) is null && !(Set is not null && _member.LacksRoom))
                {
                    await _member.OpenAsync();
                }
            }
        }
    }

    private async Task<MetadataNode> OpenMemberAsync()
    {
        MetadataNodeSetup setup = _local.Metadata.ToMember(_local.Layer(_folder), Id, Fence.Metadata);
        if (Set is { Roster: var roster })
        {
            // A grown or restored store gets its further members later.
            int planned = Set.Layout.HardwareLayout.DiskSet is null
                ? DiskSetLayout.DisksMin
                : MemberPlanner.First(Set.Layout).Intersect(roster.Nodes).Count();
            int sharers = Math.Max(Math.Max(1, planned), roster.Members.Intersect(roster.Nodes).Count());
            if (roster.Groups is not null)
            {
                sharers = Math.Min(roster.Disks.Count, ShardHosts.ReplicasPerMachine(Set.Layout, roster.Shards));
            }

            MetadataOptions options = setup.Options;
            setup = setup with
            {
                Client = _guard!,
                ShardsExpected = () => Set.Roster.Groups is null
                    ? int.MaxValue
                    : ShardHosts.ReplicasPerMachine(Set.Layout, Set.Roster.Shards) / sharers,
                SpreadsLeaders = () => !SetTiers.FastNodes(Set.Layout).Any(),
                FirstMembers = Options.MetadataStore.Members,
                Options = options with
                {
                    ShardCount = roster.Shards > 0 ? roster.Shards : options.ShardCount,
                    CacheBytes = options.CacheBytes / sharers,
                    CacheGrowthBytes = options.CacheGrowthBytes / sharers,
                    MemoryShare = Math.Max(options.MemoryShare / sharers, Math.Min(options.MemoryShare, 0.125)),
                    Workers = _node.Lifetime.Workers,
                },
            };
        }

        return await ExplainDamageAsync(MetadataNode.OpenAsync(setup, Closing));
    }

    private async Task<T> ExplainDamageAsync<T>(ValueTask<T> opening)
    {
        try
        {
            return await opening;
        }
        catch (Exception damage) when (damage is MetadataLostException or CorruptRecordException)
        {
            throw Fence.Metadata.Refuse(damage.Message);
        }
    }
}
