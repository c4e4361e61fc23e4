using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Components;
using Ambry.Node;
using Ambry.Node.Cluster;
using Ambry.Node.Fences;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>Opens the disks of the data role and keeps them in step with the cluster map.</summary>
/// <param name="layer">See <see cref="ServerCommand.Create"/>.</param>
internal sealed class NodeStorage(NodeContext node, ClusterMapStore maps, NodeFence fence, Func<FileDisk, IDisk> layer)
{
    private readonly ServerOptions _options = node.Options;

    public async Task<StorageNode> OpenAsync(FileDisk dataFolder, IReplicationClient peers, CancellationToken token)
    {
        MountRegister? mounts = _options.IsDev ? null : await MountRegister.OpenAsync(dataFolder, node.Ids, token);
        ClusterView first = maps.Live.Current;
        fence.Content.Begin(first, fence.Metadata);
        int disks = first.ReplicasOf(_options.Node!.Value).DistinctBy(replica => replica.MountPath).Count();
        StorageNodeOptions limits = ToStorageOptions().Multiply((node.Memory with { Disks = disks }).Growth);
        var setup = new StorageNodeSetup(
            first, _options.Node.Value, limits, node.Ids, node.Time, node.Logs.CreateLogger<StorageNode>())
        {
            Meters = node.Meters,
            Pool = node.Content,
            Mounts = mounts,
            Positions = fence.Content.Positions,
            Replication = peers,
            ReplicationOptions = _options.Replication,
        };
        StorageNode storage = node.Lifetime.Own(await StorageNode.OpenAsync(setup, OpenDisk, token));
        fence.Content.End(storage);
        var loops = node.Lifetime.Own(
            new StorageLoops(storage, node.Lifetime.Workers, node.Time, node.WorkerLog, node.Lifetime.Stopping));
        await loops.FollowAsync();
        OpenFileLimit.Compare(storage.Replicas.Count, node.Logs.CreateLogger("Ambry.Host"));
        await RegisterMountsAsync(mounts, first, token);
        maps.Use(async (view, stop) =>
        {
            try
            {
                await storage.ApplyAsync(view, stop);
                await RegisterMountsAsync(mounts, view, stop);
                await fence.AdvanceAsync();
            }
            finally
            {
                await loops.FollowAsync();
            }
        });
        return storage;
    }

    private StorageNodeOptions ToStorageOptions() => new()
    {
        DurabilityMode = _options.Durability,
        SegmentBytesMax = _options.SegmentBytes,
        ReserveSpace = _options.ReserveSpace,
        Maintenance = _options.Storage.ToMaintenance(),
        Disks = new DiskHealthOptions { CapacityIsUpperBound = _options.IsDev },
    };

    /// <summary>
    /// A relative mount path is a folder of this process, created when missing, for running many nodes on one machine.
    /// An absolute path must exist: creating it would hide a missing mount. `ambry dev` treats its path as relative.
    /// </summary>
    private IDisk OpenDisk(string mountPath)
    {
        string path = _options.IsDev ? mountPath.TrimStart('/') : mountPath;
        FileDiskOptions disk = MemoryBudget.OfProcess.DiskOptions(writesDirectly: !_options.CachesUploads);
        return Path.IsPathRooted(path) && !Directory.Exists(path)
            ? throw new DirectoryNotFoundException($"{path} is missing: a disk has to be mounted there.")
            : layer(new FileDisk(Path.GetFullPath(path, _options.DataFolder), disk));
    }

    private async Task RegisterMountsAsync(MountRegister? mounts, ClusterView view, CancellationToken token)
    {
        if (mounts is not null)
        {
            await mounts.NoteAsync(MountPathsOf(view), OpenDisk, token);
        }
    }

    /// <summary>The mount paths that must exist on this node, with or without replicas.</summary>
    private IEnumerable<string> MountPathsOf(ClusterView view) => view.Layout.HardwareLayout.Datacenters
        .SelectMany(dc => dc.DataNodes)
        .Where(listed => _options.Node is { } self && listed.Hostname == self.Host && listed.Port == self.Port)
        .SelectMany(listed => listed.Disks)
        .Select(disk => disk.MountPath)
        .Where(Path.IsPathRooted);
}
