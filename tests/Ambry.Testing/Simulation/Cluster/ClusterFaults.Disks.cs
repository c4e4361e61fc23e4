using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Testing.Simulation.Cluster;

/// <content>What happens to disks, and what is likelier than chance to hurt.</content>
internal sealed partial class ClusterFaults
{
    private SimNode? _rotten;
    private int _rottenStart;

    // A store whose disk fails is opened anew, and then meets the rot as after a restart.
    private const int NotAgain = -1;

    private async Task SlowDiskAsync(SimNode node)
    {
        world.Trace.Add($"slow disk of {node.Site.Name}");
        node.Slowness = TimeSpan.FromMilliseconds(5 + _random.Next(150));
        await AWhileAsync(4000);
        node.Slowness = TimeSpan.Zero;
    }

    private async Task FillDiskAsync(SimNode node)
    {
        if (node.Node is null)
        {
            return;
        }

        SimDisk disk = node.Disk;
        disk.CapacityBytes = disk.UsedBytes + _random.Next(64 * 1024);
        world.Trace.Add($"fill disk of {node.Site.Name}");
        await AWhileAsync(4000);
        node.Disk.CapacityBytes = long.MaxValue;
        disk.CapacityBytes = long.MaxValue;
    }

    /// <summary>Errors on every call for a while. In interval mode what was not synced is gone.</summary>
    private async Task BreakDiskAsync(SimNode node)
    {
        if (node.Node is null || (IsInterval && !TryLoseData(node)))
        {
            return;
        }

        SimDisk disk = node.Disk;
        _rottenStart = node == _rotten ? NotAgain : _rottenStart;
        disk.FailedSyncForgets = true;
        disk.Broken = _random.Next(2) == 0 ? DiskFault.Device : DiskFault.ReadOnly;
        world.Trace.Add($"break disk of {node.Site.Name}: {disk.Broken}");
        await AWhileAsync(4000);
        disk.Broken = null;
    }

    /// <summary>The device does not read what partitions have stored, and writes as ever.</summary>
    private async Task StopReadingAsync(SimNode node)
    {
        SimDisk disk = node.Disk;
        _rottenStart = node == _rotten ? NotAgain : _rottenStart;
        world.Trace.Add($"{node.Site.Name} cannot read its disk");
        disk.ReadFault = static path => path.EndsWith(".log", StringComparison.Ordinal)
            ? new DiskException(DiskFault.Device, "simulated EIO of a read", null)
            : null;
        await AWhileAsync(20_000);
        world.Trace.Add($"{node.Site.Name} can read its disk again");
        disk.ReadFault = null;
    }

    /// <summary>A machine comes back with its disk as that was a while ago, as from an image.</summary>
    private async Task ComeBackOldAsync(SimNode node)
    {
        if (node.Node is null || node.Disk.Broken is not null || !TryLoseData(node))
        {
            return;
        }

        SimDisk old = node.Disk.Copy();
        await AWhileAsync(6000);
        while (node.Node is null && !node.IsRetired)
        {
            // Something else has stopped it, and starts it again.
            await AWhileAsync(500);
        }

        if (!node.IsRetired)
        {
            world.Trace.Add($"{node.Site.Name} comes back with an old disk");
            node.ComeBack(old);
            await RestartAsync(node);
        }
    }

    /// <summary>All machines of one data centre come back empty at once.</summary>
    private void EmptyDataCenter()
    {
        _mayLoseData = false;
        Wipes++;
        byte id = world.Shape.DataCenters[_random.Next(world.Shape.DataCenters.Count)].Id;
        world.Trace.Add($"data centre {id} comes back empty");
        foreach (SimNode node in world.Nodes.Where(node => node.Site.DataCenter.Value == id).ToList())
        {
            node.Wipe();
            Later(RestartAsync(node));
        }
    }

    /// <summary>
    /// Flips a bit in one copy of a blob. Nobody may ever see the wrong bytes; the scrub finds it and a peer's copy
    /// replaces it. When the process started anew meanwhile an operator replaces the disk: at the end of a log nothing
    /// tells rot from a torn write.
    /// </summary>
    private void Rot(SimNode node)
    {
        SimBlob? blob = model.Pick(_random, b => b is { Fate: BlobFate.Live, Content.Length: > 16 });
        if (blob is null || blob.Id.Kind == BlobKind.Composite || node.Node is null || node.Disk.Broken is not null
            || node.Disk.ReadFault is not null || node.Node.Replicas.Any(replica => !replica.IsServing)
            || !TryLoseData(node))
        {
            return;
        }

        string folder = $"partitions/{blob.Id.Partition}/log";
        byte[] stored = StoredOn(node, blob);
        foreach (string name in stored.Length > 16 ? node.Disk.ListFiles(folder) : [])
        {
            string path = $"{folder}/{name}";
            int at = node.Disk.Contents(path).AsSpan().IndexOf(stored);
            if (at >= 0)
            {
                int byteAt = at + _random.Next(stored.Length);
                world.Trace.Add($"rot {SimPeerClient.Short(blob.Id)} of {node.Site.Name} at {byteAt} of {path}");
                node.Disk.FlipBit(path, byteAt, _random.Next(8));
                (_rotten, _rottenStart) = (node, node.Starts);
                return;
            }
        }
    }

    private async Task ReplaceRottenAsync()
    {
        SimNode? rotten = _rotten;
        _rotten = null;
        if (rotten is not { IsRetired: false } node)
        {
            return;
        }

        bool isRepaired = world.Options.ChangesMap || world.Options.IsCoded;
        if (isRepaired && node.Starts == _rottenStart && _random.Next(4) > 0)
        {
            world.HasRot = true;
        }
        else
        {
            world.Trace.Add($"replace the disk of {node.Site.Name}");
            node.Wipe();
            await node.StartAsync();
        }
    }

    /// <summary>
    /// A blob on two replicas of three, one of these losing its disk, the other out of reach: what is left must say
    /// that it does not know.
    /// </summary>
    private async Task CornerAsync()
    {
        SimNode[] nodes = [.. world.Nodes.Where(node => node.Site.DataCenter == world.Nodes[0].Site.DataCenter)];
        _random.Shuffle(nodes);
        if (nodes.Length < 3 || !_mayLoseData)
        {
            return;
        }

        Task late = CutAsync("keep behind " + nodes[0].Site.Name, LinksOf(nodes[0].Site), 2500);
        await AWhileAsync(2500);
        if (nodes[1].Node is not null && TryLoseData(nodes[1]))
        {
            Task away = CutAsync("hide " + nodes[2].Site.Name, LinksOf(nodes[2].Site), 6000);
            world.Trace.Add($"wipe {nodes[1].Site.Name}");
            nodes[1].Wipe();
            await nodes[1].StartAsync();
            await away;
        }

        await late;
    }
}
