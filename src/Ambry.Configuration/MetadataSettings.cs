using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>The metadata store settings of a process. Immutable.</summary>
/// <param name="Members">The initial Raft members for a member; the seed nodes for a client.</param>
/// <param name="BucketShards">The shard count of a new bucket; 0 for all shards.</param>
/// <param name="CacheBytes">The size of the cache of recently read keys.</param>
/// <param name="ElectionTimeout">The time without leader contact after which members start an election.</param>
internal sealed record MetadataSettings(
    MetadataPlace Place,
    IReadOnlyList<DataNodeId> Members,
    int Shards,
    int BucketShards,
    long CacheBytes,
    TimeSpan ElectionTimeout)
{
    public const int SegmentBytesDefault = 32 * 1024 * 1024;

    public static BucketLimits DefaultLimits { get; } =
        new() { DocumentCacheBytes = MemoryBudget.OfProcess.Scale(new BucketLimits().DocumentCacheBytes) };

    public PeerTimeouts PeerTimeouts { get; init; } = PeerTimeouts.Default;

    /// <summary>The per-owner limits that this process enforces.</summary>
    public BucketLimits Limits { get; init; } = DefaultLimits;

    /// <summary>The size of new segments of the node log.</summary>
    public int SegmentBytes { get; init; } = SegmentBytesDefault;
}

/// <summary>A process's role in the metadata store.</summary>
internal enum MetadataPlace
{
    /// <summary>The process neither stores nor queries metadata.</summary>
    None,

    /// <summary>The process holds the whole store in its own folder, unreplicated.</summary>
    Local,

    /// <summary>The process is a Raft member of the replicated store.</summary>
    Member,

    /// <summary>The process queries the Raft members.</summary>
    Client,
}
