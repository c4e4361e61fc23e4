using System.Globalization;
using Ambry.ClusterMap;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Protocol;

namespace Ambry.Node.Cluster;

/// <summary>
/// The layout of `ambry dev`, created at first start and stored in the data folder. Later versions with other
/// defaults thus open the folder unchanged, and the store can join a cluster.
/// </summary>
internal static class DevLayout
{
    public const string FileName = "cluster-map.json";

    /// <summary>The folder of the one disk, below the data folder.</summary>
    public const string MountPath = "/disk0";

    public static readonly DataCenterId DataCenter = ModeSettings.SingleDataCenter;

    public static readonly DataNodeId Node = ModeSettings.SingleNode;

    /// <summary>The smallest segment size that can be set.</summary>
    public const long SegmentBytesMin = 8L * 1024 * 1024;

    private const int MaxFileBytes = 1024 * 1024;

    /// <summary>
    /// More partitions let more chunks of one object be synced at once, fewer let more small objects share a sync.
    /// </summary>
    public const int PartitionCount = 4;

    /// <summary>The partition capacity. A smaller disk reports that it is full first.</summary>
    private const long PartitionBytes = 4L * 1024 * 1024 * 1024 * 1024;

    /// <summary>Adds partitions if the file system is larger than the layout, up to the largest disk.</summary>
    /// <exception cref="StartupException">The file exists and is invalid.</exception>
    public static async Task<ClusterView> LoadAsync(IFolderDisk disk, CancellationToken token)
    {
        ClusterLayout? layout = await ReadAsync(disk, token);
        int count = CountPartitions(disk, isMapLost: layout is null);

        // A layout that somebody has edited stays as it is.
        if (layout is null || (layout.PartitionLayout.Partitions.Count is > 0 and var known && known < count
            && layout.ToJson().AsSpan().SequenceEqual(Create(known).ToJson())))
        {
            layout = Create(count);
            await disk.WriteAtomicAsync(FileName, layout.ToJson(), token);
        }

        return new ClusterView(layout, DataCenter);
    }

    public static ClusterLayout Create(int partitions) =>
        EmbeddedLayout.Create(DataCenter, Node, MountPath, partitions, partitions * PartitionBytes);

    /// <summary>Without a map the folders count too: the store may have come from a larger file system.</summary>
    private static int CountPartitions(IFolderDisk disk, bool isMapLost)
    {
        long existing = !isMapLost ? 0 : disk.ListDirectories($"{MountPath[1..]}/partitions")
            .Select(name => int.TryParse(name, CultureInfo.InvariantCulture, out int id) ? id + 1L : 0)
            .DefaultIfEmpty().Max();
        long needed = ((disk.TotalBytes - 1) / PartitionBytes) + 1;
        return (int)Math.Clamp(
            Math.Max(existing, needed), PartitionCount, ClusterLayoutRules.MaxDiskBytes / PartitionBytes);
    }

    private static async Task<ClusterLayout?> ReadAsync(IFolderDisk disk, CancellationToken token)
    {
        if (await disk.TryReadAllAsync(FileName, MaxFileBytes, token) is not { } bytes)
        {
            return null;
        }

        var read = ClusterLayout.Parse(bytes);
        return read.Layout ?? throw new StartupException(
            $"{disk.Name}/{FileName} does not hold: {string.Join("; ", read.Faults)}. Restore it from a copy.");
    }
}
