using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>The age thresholds, rates and memory limits of a garbage scan.</summary>
public sealed class GarbageScanOptions
{
    /// <summary>A younger blob is left alone. A day; at least an hour.</summary>
    public TimeSpan MinAge { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// The allowance for gateway clock skew and for commands in flight. A blob that is unreferenced this long after its
    /// commit deadline stays unreferenced. An hour; at least ten minutes.
    /// </summary>
    public TimeSpan ClockSkewMax { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Only counts and lists what it would delete.</summary>
    public bool IsDryRun { get; set; } = true;

    /// <summary>
    /// Generations from before a restore, as listed in <see cref="GarbageScanReport.Former"/>, whose unreferenced blobs
    /// are deleted too. These blobs may be all that is left of objects newer than the backup.
    /// </summary>
    public IReadOnlySet<Guid> ForcedGenerations { get; set; } = new HashSet<Guid>();

    /// <summary>Keeps the blobs and references that predate the store's <c>StoreProvenance</c>.</summary>
    internal bool IsAutomatic { get; init; }

    /// <summary>Blobs examined per second; 0 for no limit.</summary>
    public double BlobsPerSecond { get; set; } = 500;

    /// <summary>A scan that would take longer exceeds <see cref="BlobsPerSecond"/>; null for a fixed rate.</summary>
    internal TimeSpan? PassLength { get; init; }

    /// <summary>Bytes deleted per second, which compaction must reclaim later; 0 for no limit.</summary>
    public double BytesPerSecond { get; set; } = 64L * 1024 * 1024;

    /// <summary>How many unreferenced or undecided blobs are listed per reason. The rest are only counted.</summary>
    public int ListMax { get; set; } = 1000;

    /// <summary>Records per request to a data node.</summary>
    public int PageRecords { get; set; } = 1024;

    /// <exception cref="ArgumentOutOfRangeException">A value is out of its range.</exception>
    public void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(MinAge, TimeSpan.FromHours(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(ClockSkewMax, TimeSpan.FromMinutes(10));
        ArgumentOutOfRangeException.ThrowIfNegative(BlobsPerSecond);
        ArgumentOutOfRangeException.ThrowIfNegative(BytesPerSecond);
        ArgumentOutOfRangeException.ThrowIfLessThan(ListMax, 0);
        ArgumentOutOfRangeException.ThrowIfLessThan(PageRecords, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(PageRecords, PeerLimits.MaxEntriesPerResponse);
    }
}
