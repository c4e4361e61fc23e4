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

    /// <summary>The smallest log segment: the largest record is a little over 4 MiB.</summary>
    public const long SegmentBytesMin = 8L * 1024 * 1024;

    private const int MaxFileBytes = 1024 * 1024;

    /// <summary>
    /// More partitions let more chunks of one object be synced at once, fewer let more small objects share a sync.
    /// </summary>
    public const int PartitionCount = 4;

    /// <summary>The partition capacity. A smaller disk reports that it is full first.</summary>
    private const long PartitionBytes = 4L * 1024 * 1024 * 1024 * 1024;

    /// <exception cref="StartupException">The file exists and is invalid.</exception>
    public static async Task<ClusterView> LoadAsync(FileDisk disk, CancellationToken token)
    {
        var bytes = await disk.TryReadAllAsync(FileName, MaxFileBytes, token);
        if (bytes is null)
        {
            var made = EmbeddedLayout.Create(
                DataCenter, Node, MountPath, PartitionCount, PartitionCount * PartitionBytes);
            await disk.WriteAtomicAsync(FileName, made.ToJson(), token);
            return new ClusterView(made, DataCenter);
        }

        var read = ClusterLayout.Parse(bytes);
        return read.Layout is { } layout
            ? new ClusterView(layout, DataCenter)
            : throw new StartupException(
                $"{disk.Name}/{FileName} does not hold: {string.Join("; ", read.Faults)}. Restore it from a copy.");
    }
}
