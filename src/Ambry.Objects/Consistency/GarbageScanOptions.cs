using Ambry.Protocol;

namespace Ambry.Objects.Consistency;

/// <summary>What an orphan scan takes for old, how fast it goes, and what it may remember.</summary>
public sealed class GarbageScanOptions
{
    /// <summary>A younger blob is left alone. A day; at least an hour.</summary>
    public TimeSpan MinAge { get; set; } = TimeSpan.FromHours(24);

    /// <summary>
    /// By how much the clocks of gateways may differ from this one's, and how long a command may be under way: so much
    /// after the moment until which its writer may name it, a blob without a holder stays without one. An hour; at
    /// least ten minutes.
    /// </summary>
    public TimeSpan ClockSkewMax { get; set; } = TimeSpan.FromHours(1);

    /// <summary>Only counts and lists what it would delete.</summary>
    public bool IsDryRun { get; set; } = true;

    /// <summary>
    /// Generations that <see cref="GarbageScanReport.Former"/> names, of before this mapping was restored: what they
    /// wrote and no name has is taken for orphans too. It may be all that is left of objects newer than the backup.
    /// </summary>
    public IReadOnlySet<Guid> GivenUp { get; set; } = new HashSet<Guid>();

    /// <summary>Blobs looked at a second; 0 for as many as it goes.</summary>
    public double BlobsPerSecond { get; set; } = 500;

    /// <summary>Content of deleted blobs a second, for their space is compacted later; 0 for as much as it
    /// goes.</summary>
    public double BytesPerSecond { get; set; } = 64L * 1024 * 1024;

    /// <summary>Orphans and undecided blobs of each reason that are listed; what is beyond is counted.</summary>
    public int ListMax { get; set; } = 1000;

    /// <summary>Records asked of a data node at once.</summary>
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
