using System.Numerics;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Node.Cluster;
using Ambry.Protocol;
using Ambry.Store;

namespace Ambry.Node.Local;

/// <summary>
/// The full segment size of a store on one disk. Unless the operator has set it, it follows the free space at the
/// start. Stateless.
/// </summary>
internal static class SegmentSizes
{
    /// <summary>Uploads leave seven segments free, which is then at most a ninth of the space.</summary>
    private const int SegmentsPerDiskMin = 64;

    /// <summary>Segments exceed the default from a disk of 1 TiB on, and have 1 GiB from 4 TiB on.</summary>
    private const int LargeSegmentsPerDisk = 4096;

    /// <summary>A multiple of the smallest segment wastes little space after its last full chunk.</summary>
    public static long ForNewStore(IDisk folder, ServerOptions options)
    {
        long chunks = Math.Max(1, folder.FreeBytes / SegmentsPerDiskMin / BlobLimits.SmallestSegmentBytes);
        return options.Storage.IsSegmentSizeFixed
            ? options.SegmentBytes
            : Math.Min(options.SegmentBytes, chunks * BlobLimits.SmallestSegmentBytes);
    }

    /// <summary>A filling disk keeps the size of its segments, because the reserve must hold a copy of one.</summary>
    public static Task<long> FindAsync(IDisk folder, ServerOptions options, CancellationToken token) =>
        FindAsync(folder, ForNewStore(folder, options), options.SegmentBytes, isLarge: false, token);

    /// <summary>
    /// The segment size of large replicas, on one disk or in a set; 0 for none. A nearly full disk keeps the size of
    /// its segments here too.
    /// </summary>
    public static async Task<long> FindLargeAsync(IDisk folder, ServerOptions options, CancellationToken token)
    {
        long share = Math.Min(AppendLogOptions.MaxSegmentBytes, folder.TotalBytes / LargeSegmentsPerDisk);
        long bytes = 1L << BitOperations.Log2((ulong)share);
        return options.Storage.IsSegmentSizeFixed || options.ReserveSpace || options.Plan.HasOwnMap
            || options.SegmentBytes != ServerSettings.SegmentSize.Absent || bytes <= options.SegmentBytes
            ? 0
            : await FindAsync(
                folder, folder.FreeBytes / SegmentsPerDiskMin >= bytes ? bytes : 0, bytes, isLarge: true, token);
    }

    private static async Task<long> FindAsync(
        IDisk folder, long bytes, long bytesMax, bool isLarge, CancellationToken token)
    {
        string partitions = $"{DevLayout.MountPath[1..]}/partitions";
        try
        {
            foreach (string name in bytes < bytesMax ? folder.ListDirectories(partitions) : [])
            {
                string log = $"{partitions}/{name}/{BlobStore.LogFolderName}";
                bytes = Math.Max(bytes, await LogInspector.ReadSegmentBytesAsync(folder, log, token));
            }

            return Math.Min(bytes, bytesMax);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The replica's opening meets the same fault, and reports it. Large segments need proof of room.
            return isLarge ? Math.Min(bytes, bytesMax) : bytesMax;
        }
    }
}
