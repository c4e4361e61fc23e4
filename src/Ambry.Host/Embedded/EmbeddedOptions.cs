using Ambry.Log;
using Ambry.Metadata;

namespace Ambry.Host.Dev;

/// <summary>The settings of an embedded store. Immutable.</summary>
internal sealed record EmbeddedOptions
{
    /// <summary>Smallest <see cref="SegmentBytes"/>: the largest record is a little over 4 MiB.</summary>
    public const long SegmentBytesMin = 8L * 1024 * 1024;

    /// <summary>Largest <see cref="SegmentBytes"/>.</summary>
    public const long SegmentBytesMax = 1L << 30;

    public required string DataFolder { get; init; }

    public required string Region { get; init; }

    public IReadOnlyList<string> Domains { get; init; } = [];

    public IReadOnlyList<string> CorsOrigins { get; init; } = [];

    public DurabilityMode Durability { get; init; } = DurabilityMode.Group;

    /// <summary>The log segment size of a partition, the unit in which space is allocated and freed.</summary>
    public required long SegmentBytes { get; init; }

    /// <summary>How long the space of deleted blobs is kept.</summary>
    public required TimeSpan DeletedRetention { get; init; }

    /// <summary>The compaction rate limit; 0 for no limit.</summary>
    public required long CompactionBytesPerSecond { get; init; }

    /// <summary>The scrub rate; 0 disables scrubbing.</summary>
    public required long ScrubBytesPerSecond { get; init; }

    /// <summary>The size of the cache of recently read keys.</summary>
    public long NameCacheBytes { get; init; } = new MetadataOptions().CacheBytes;

    /// <summary>Whether deleted content is overwritten once its retention is over.</summary>
    public bool HardDelete { get; init; }

    /// <summary>The time without a new part after which an upload is aborted; zero for never.</summary>
    public TimeSpan AbandonedUploadsAfter { get; init; }
}
