using System.Collections.Immutable;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Fences;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Local;

/// <summary>
/// Opens the stores of a local node and keeps them in step with the cluster map. Thread safe once opened;
/// <c>_following</c> orders the changes of the map.
/// </summary>
internal sealed class LocalStorage(LocalNodes local, NodeContext node) : IAsyncDisposable
{
    private readonly SemaphoreSlim _following = new(1, 1);
    private readonly ServerOptions _options = node.Options;
    private readonly CancellationToken _closing = node.Lifetime.Stopping;
    private ImmutableArray<IFolderDisk> _disks = [];
    private MountRegister? _mounts;
    private StorageLoops? _loops;
    private ClusterView? _followed;
    private bool _hasFailedToApply;

    /// <summary>Null until it has opened.</summary>
    public StorageNode? Node { get; private set; }

    /// <summary>Every disk that was opened, the newest last.</summary>
    public ImmutableArray<IFolderDisk> Disks => _disks;

    /// <summary>The node only answers requests until <see cref="FollowAsync"/> starts its workers.</summary>
    public async Task<StorageNode> OpenAsync(
        IFolderDisk folder, ClusterView view, StorageRules rules, ReplicaPositions positions, CancellationToken token)
    {
        _mounts = rules.Mounts;
        ILogger logger = node.Logs.CreateLogger<StorageNode>();
        StorageNodeOptions options = ToOptions(rules);
        options.Filters = node.Machine.Filters;
        options.LargeSegmentBytes = await SegmentSizes.FindLargeAsync(folder, _options, token);
        var setup = new StorageNodeSetup(view, _options.Node!.Value, options, node.Ids, node.Time, logger)
        {
            MountPrefix = rules.MountPrefix,
            ReplicationMetrics = local.ReplicationMetrics,
            Meters = node.Meters,
            Activity = node.Activity,
            Pool = node.Content,
            Mounts = _mounts,
            Positions = positions,
            Replication = local.Pulls,
            Machines = local.Liveness,
            ReplicationOptions = _options.Replication,
        };
        Node = node.Lifetime.Own(await StorageNode.OpenAsync(setup, OpenDisk, token));
        _loops = new StorageLoops(
            Node, _options.Plan.HasPeers, node.Lifetime.Workers, node.Time, node.WorkerLog, _closing);
        node.Lifetime.Own(this);
        return Node;
    }

    /// <summary>Applies the newest cluster map. Returns 1 if it was new to this node.</summary>
    public async ValueTask<int> FollowAsync(NodeFence fence, CancellationToken token)
    {
        await _following.WaitAsync(token);
        try
        {
            ClusterView view = local.Maps.Live.Current;
            if (Node is null || view == _followed || _closing.IsCancellationRequested)
            {
                return 0;
            }

            await ApplyAsync(Node, view, fence);
            _followed = view;
            return 1;
        }
        finally
        {
            _following.Release();
        }
    }

    /// <summary>Stops the workers, after a change of the map that is under way.</summary>
    public async ValueTask DisposeAsync()
    {
        await _following.WaitAsync(CancellationToken.None);
        _following.Release();
        await _loops!.DisposeAsync();
    }

    private async Task ApplyAsync(StorageNode storage, ClusterView view, NodeFence fence)
    {
        try
        {
            if (view != storage.View || _hasFailedToApply)
            {
                _hasFailedToApply = true;
                await storage.ApplyAsync(view, CancellationToken.None);
                _hasFailedToApply = false;
                await fence.AdvanceAsync();
            }

            if (_mounts is not null)
            {
                await _mounts.NoteAsync(MountPathsOf(view), OpenDisk, CancellationToken.None);
            }
        }
        finally
        {
            await _loops!.FollowAsync();
        }
    }

    private StorageNodeOptions ToOptions(StorageRules rules)
    {
        var options = new StorageNodeOptions
        {
            DurabilityMode = _options.Durability,
            SegmentBytesMax = rules.SegmentBytes,
            ReserveSpace = _options.ReserveSpace,
            SparedBytes = rules.SparedBytes,
            Maintenance = _options.Storage.ToMaintenance(),
            Disks = new DiskHealthOptions { CapacityIsUpperBound = rules.Mounts is null },
        };
        options.Disks.IdleProbeInterval = _options.Storage.IdleProbeInterval;
        options.Disks.ProbeInterval = rules.ProbeInterval ?? options.Disks.ProbeInterval;
        return rules.Growth is { } growth ? options.Multiply(growth) : options;
    }

    /// <summary>An operator's absolute path must exist: creating it would hide a missing mount.</summary>
    private IDisk OpenDisk(string mountPath)
    {
        string path = _options.FolderOf(mountPath);
        bool isMount = _mounts is not null && Path.IsPathRooted(mountPath);
        if ((isMount || local.OnlyReads) && !node.Machine.Files.IsFolder(path))
        {
            throw new DirectoryNotFoundException(
                $"{path} is missing{(isMount ? ": a disk has to be mounted there" : "")}.");
        }

        // Other shapes would also cache parity or further copies, which no download reads.
        FileDiskOptions options = MemoryBudget.OfProcess.DiskOptions(!_options.CachesUploads, _options.Folders.Count);
        IFolderDisk disk = node.Machine.Files.Open(
            path, options with { CachesWhileRoom = _options.Plan == NodePlan.OneDisk });
        ImmutableInterlocked.Update(ref _disks, disks => disks.Add(disk));
        return node.Machine.Layer(disk);
    }

    /// <summary>The mount paths that must exist on this node, with or without replicas.</summary>
    private IEnumerable<string> MountPathsOf(ClusterView view) => view.Layout.HardwareLayout.Datacenters
        .SelectMany(dc => dc.DataNodes)
        .Where(listed => new DataNodeId(listed.Hostname, listed.Port) == _options.Node)
        .SelectMany(listed => listed.Disks)
        .Select(disk => disk.MountPath)
        .Where(Path.IsPathRooted);
}
