namespace Ambry.Sites;

/// <summary>How a site works with its peers. Immutable.</summary>
public sealed record SiteOptions
{
    /// <summary>How long a change may be on its way before both sites report that.</summary>
    public static readonly TimeSpan LagMax = TimeSpan.FromMinutes(1);

    /// <summary>A greater difference between two sites' clocks is reported. NTP keeps them far closer.</summary>
    public static readonly TimeSpan SkewMax = TimeSpan.FromSeconds(10);

    /// <summary>Lifecycle rules wait while the primary's clock is further ahead of a peer's.</summary>
    public static readonly TimeSpan ExpirySkewMax = TimeSpan.FromMinutes(5);

    /// <summary>How long a tombstone stays at least, after every peer has merged it.</summary>
    public TimeSpan TombstoneRetention { get; init; } = TimeSpan.FromDays(7);

    /// <summary>How long a read that misses waits for the peers.</summary>
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>False if no other process uses the store. A restart then does not wait for a lease.</summary>
    public bool IsShared { get; init; } = true;

    /// <summary>False polls the feed, because its waits run on the system's clock.</summary>
    public bool WaitsForRecords { get; init; } = true;

    /// <summary>Content up to this size travels in batches, and larger content in a stream of its own.</summary>
    public int BatchedBytesMax { get; init; } = 1 << 20;

    /// <summary>The most versions or tombstones in one answer.</summary>
    public int PageEntries { get; init; } = 1000;
}
