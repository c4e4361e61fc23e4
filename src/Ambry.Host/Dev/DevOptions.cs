using Ambry.Log;
using Ambry.Metadata;

namespace Ambry.Host.Dev;

/// <summary>The validated options of `ambry dev`.</summary>
internal sealed record DevOptions
{
    public required string DataFolder { get; init; }

    public required ListenAddress Listen { get; init; }

    /// <summary>Null when S3 clients connect without TLS.</summary>
    public TlsFiles? Tls { get; init; }

    public required ListenAddress Admin { get; init; }

    /// <summary>Null when operators connect without TLS.</summary>
    public TlsFiles? AdminTls { get; init; }

    /// <summary>The admin token; null generates one and stores it in the data folder.</summary>
    public string? AdminToken { get; init; }

    public required string Region { get; init; }

    /// <summary>Host names whose sub-domains are buckets.</summary>
    public IReadOnlyList<string> Domains { get; init; } = [];

    /// <summary>Origins whose pages may use buckets that have no CORS rules of their own.</summary>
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

    public bool Verbose { get; init; }

    /// <summary>
    /// How long in-flight requests may continue after a stop; the usual grace period of orchestrators.
    /// </summary>
    public TimeSpan DrainLimit { get; init; } = TimeSpan.FromSeconds(30);
}
