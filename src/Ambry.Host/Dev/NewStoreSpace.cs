using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Cluster;

namespace Ambry.Host.Dev;

/// <summary>
/// The minimum disk space for a new store. With less it would accept no upload, or never recover from being full. Pure.
/// </summary>
internal static class NewStoreSpace
{
    private const long Megabyte = 1_000_000;

    // Space for indexes, the metadata store's tables and file system overhead.
    private const long RestBytes = 16L << 20;

    /// <exception cref="StartupException">The disk has too little space.</exception>
    public static void Require(IDisk disk, long segmentBytes, long metadataSegmentBytes)
    {
        (long free, long needed) = (disk.FreeBytes, BytesFor(segmentBytes, metadataSegmentBytes));
        if (free >= needed)
        {
            return;
        }

        long least = BytesFor(DevLayout.SegmentBytesMin, metadataSegmentBytes);
        string advice = free < least
            ? ""
            : $" Or start it with --segment-size 8MiB: then {InMegabytes(least)} MB will do.";
        throw new StartupException(
            $"the disk of {disk.Name} is too small: a new store needs about {InMegabytes(needed)} MB, there are "
            + $"{free / Megabyte}.{advice}");
    }

    /// <summary>
    /// One segment per partition, one spare for compacting a full one, and two for the metadata log, which allocates a
    /// new segment before it frees an old one.
    /// </summary>
    public static long BytesFor(long segmentBytes, long metadataSegmentBytes) =>
        ((DevLayout.PartitionCount + 1) * segmentBytes) + (2 * metadataSegmentBytes) + RestBytes;

    private static long InMegabytes(long bytes) => (bytes + Megabyte - 1) / Megabyte;
}
