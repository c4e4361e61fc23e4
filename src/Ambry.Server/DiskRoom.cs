using Ambry.Store;

namespace Ambry.Server;

/// <summary>The bytes that a disk can still take, and its size, by the tighter of its limits. Immutable.</summary>
/// <param name="Bytes">Negative once its file system has less than the reserve.</param>
/// <param name="EndsBySeal">Whether its partitions fill before its file system, so that routers avoid it.</param>
internal readonly record struct DiskRoom(long Bytes, long SizeBytes, bool EndsBySeal)
{
    /// <summary>A partition is sealed above this share of its capacity.</summary>
    private const double UsableShare = 0.95;

    /// <summary>Releasing less than this share of the room would not help the disk.</summary>
    public const double NegligibleShare = 0.1;

    /// <summary>A set's planner takes a disk for full one segment before its stores do.</summary>
    public static DiskRoom Of(HostedDisk disk, BlobStore[] stores)
    {
        long inPartitions = (long)stores.Sum(one => Math.Max(0, (one.CapacityBytes * UsableShare) - one.UsedBytes));
        long onDisk = disk.FreeBytes - stores.Max(one => one.FreeBytesMin + one.SegmentBytes) ?? long.MaxValue;
        return disk.IsLimitedByPartitions && inPartitions <= onDisk
            ? new(inPartitions, (long)stores.Sum(one => (double)one.CapacityBytes), EndsBySeal: true)
            : new(onDisk, disk.TotalBytes, EndsBySeal: false);
    }

    /// <summary>
    /// The bytes that undo may keep in full while other buckets yield. They leave the disk below its first step of
    /// fill, or are negligible, and leave half of the room to overwrites.
    /// </summary>
    /// <param name="freeableBytes">The kept and the deleted content.</param>
    /// <param name="isFull">Whether the disk has refused an upload.</param>
    public long SparedBytes(long freeableBytes, bool isFull)
    {
        double room = Math.Max(0, (double)Bytes + freeableBytes);
        double belowStep = isFull ? 0 : room - (SizeBytes * (1 - DiskFill.FirstStep));
        return (long)Math.Clamp(belowStep, room * NegligibleShare, room / 2);
    }
}

/// <summary>The room on the disks where the store can write most; see ADR 0157.</summary>
/// <param name="Bytes">That of the tightest among them.</param>
/// <param name="IsAmple">Whether the store can also write without any disk that is filling up.</param>
public readonly record struct StoreRoom(long Bytes, bool IsAmple);

/// <summary>What one disk asks of undo.</summary>
/// <param name="Affordable">The retention that it can afford; null for any.</param>
/// <param name="NeedsSpace">Whether it needs the space of the kept content now.</param>
/// <param name="SparedShare">The share of the stored bytes that may keep its full retention even so.</param>
public readonly record struct UndoDemand(TimeSpan? Affordable, bool NeedsSpace, double SparedShare);
