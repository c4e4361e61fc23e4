using Ambry.Disks;

namespace Ambry.Host.Embedded;

/// <summary>
/// How small the disk of a new store may be: a smaller one would take no upload, or none again once it was full. Pure.
/// </summary>
internal static class NewStoreRoom
{
    private const long Megabyte = 1_000_000;

    // Indexes, the mapping's tables, and what the file system needs for itself.
    private const long RestBytes = 16L << 20;

    /// <exception cref="StartupException">There is less.</exception>
    public static void Require(IDisk disk, long segmentBytes, long metadataSegmentBytes)
    {
        (long free, long needed) = (disk.FreeBytes, BytesFor(segmentBytes, metadataSegmentBytes));
        if (free >= needed)
        {
            return;
        }

        long least = BytesFor(EmbeddedOptions.SegmentBytesMin, metadataSegmentBytes);
        string advice = free < least
            ? ""
            : $" Or start it with --segment-size 8MiB: then {InMegabytes(least)} MB will do.";
        throw new StartupException(
            $"the disk of {disk.Name} is too small: a new store needs about {InMegabytes(needed)} MB, there are "
            + $"{free / Megabyte}.{advice}");
    }

    /// <summary>
    /// A segment for each partition, and one more, without which the garbage of a full one would stay; two for the
    /// mapping's log, which begins one before it gives one back.
    /// </summary>
    public static long BytesFor(long segmentBytes, long metadataSegmentBytes) =>
        ((EmbeddedLayoutFile.PartitionCount + 1) * segmentBytes) + (2 * metadataSegmentBytes) + RestBytes;

    private static long InMegabytes(long bytes) => (bytes + Megabyte - 1) / Megabyte;
}
