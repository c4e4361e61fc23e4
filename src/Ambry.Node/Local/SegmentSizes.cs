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

    /// <summary>A multiple of the smallest segment wastes little space after its last full chunk.</summary>
    public static long ForNewStore(IDisk folder, ServerOptions options)
    {
        long chunks = Math.Max(1, folder.FreeBytes / SegmentsPerDiskMin / BlobLimits.SmallestSegmentBytes);
        return options.Storage.IsSegmentSizeFixed
            ? options.SegmentBytes
            : Math.Min(options.SegmentBytes, chunks * BlobLimits.SmallestSegmentBytes);
    }

    /// <summary>A filling disk keeps the size of its segments, because the reserve must hold a copy of one.</summary>
    public static async Task<long> FindAsync(IDisk folder, ServerOptions options, CancellationToken token)
    {
        string partitions = $"{DevLayout.MountPath[1..]}/partitions";
        long bytes = ForNewStore(folder, options);
        try
        {
            foreach (string name in bytes < options.SegmentBytes ? folder.ListDirectories(partitions) : [])
            {
                string log = $"{partitions}/{name}/{BlobStore.LogFolderName}";
                bytes = Math.Max(bytes, await LogInspector.ReadSegmentBytesAsync(folder, log, token));
            }

            return Math.Min(bytes, options.SegmentBytes);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The replica's opening meets the same fault, and reports it.
            return options.SegmentBytes;
        }
    }
}
