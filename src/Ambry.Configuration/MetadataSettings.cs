using System.Text.Json;
using Ambry.Metadata;
using Ambry.Protocol;

namespace Ambry.Configuration;

/// <summary>The metadata store settings of a process, and their keys. Immutable.</summary>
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

    public static readonly SettingsKey<int> ShardsKey = SettingsKeys.Number(
        "metadata.shards",
        16,
        1,
        1024,
        "Shards of the metadata store; fixed at its creation, and the same in all its first replicas. More shards "
        + "hold more objects. Each costs a thread and some 13 MB of memory beside `metadata.cache`, once it was "
        + "written to. A new disk set or cluster from URLs gets them [by its size](operations/scale.md#shards).");

    public static readonly SettingsKey<int> BucketShardsKey = SettingsKeys.Number(
        "metadata.bucketWidth",
        0,
        0,
        1024,
        "How many shards a new bucket spans; 0 for all. Fewer make its listings cheaper, more let it be written "
        + "faster.");

    public static readonly SettingsKey<int> BucketsPerOwnerKey = SettingsKeys.Number(
        "metadata.bucketsPerOwner",
        10_000,
        1,
        1_000_000,
        "How many buckets an owner may have, as an AWS account by default. Every process keeps all buckets in memory, "
        + "about 1 KB each. For `gateway`, the same in all of them.");

    public static readonly SettingsKey<long> DocumentsPerOwnerKey = SettingsKeys.Bytes(
        "metadata.documentsPerOwner",
        "64MiB",
        "1MiB",
        null,
        "How long the CORS rules, tags and other documents of all buckets of an owner may be together. For `gateway`, "
        + "the same in all of them.");

    public static readonly SettingsKey<long> CacheKey = SettingsKeys.Bytes(
        "metadata.cache",
        "40MiB",
        "0",
        null,
        "Memory for recently read keys, about 150 bytes each; each shard has 2 MiB at least. Others are read "
        + "from the disk, which costs a request some 50 microseconds of a processor, and a listing of 1,000 about a "
        + "millisecond. Unless this is set, it [grows with the store](operations/memory.md#large-stores).") with
    {
        FormerFlag = "--name-cache",
    };

    public static readonly SettingsKey<TimeSpan> ElectionTimeoutKey = SettingsKeys.Duration(
        "metadata.electionTimeout",
        "1s",
        "1s",
        "30s",
        "How long metadata replicas wait for a heartbeat before they elect a new leader; the same in all of them and "
        + "in gateways. Fail-over takes up to three times as long. More suits slow networks and busy machines.");

    public static readonly SettingsKey<IReadOnlyList<DataNodeId>> MembersKey = new()
    {
        Name = "metadata.members",
        Type = "list of nodes",
        Range = "`HOST:PORT` each, as `node.host` and `node.port` there",
        Meaning =
            "The metadata replicas. A new replica (`metadata` with `node`) starts with this list, which must include "
            + "it; with an empty list it waits for `ambryctl mapping add-member`. After its first start it uses the "
            + "stored list. Other processes contact these replicas first: a gateway without `metadata` needs the "
            + "list, and a data node learns new cluster maps sooner. Without the key, a process with `gateway` and "
            + "`metadata` is the only replica.",
        Parse = (JsonElement element, out IReadOnlyList<DataNodeId>? value, out string fault) =>
        {
            fault = "must be a list of different \"HOST:PORT\"";
            return SettingsKeys.TryList(element, PeerRoutes.TryNode, out value)
                && value!.Distinct().Count() == value!.Count;
        },
    };

    public static BucketLimits DefaultLimits { get; } =
        new() { DocumentCacheBytes = MemoryBudget.OfProcess.Scale(new BucketLimits().DocumentCacheBytes) };

    public PeerTimeouts PeerTimeouts { get; init; } = PeerTimeouts.Default;

    /// <summary>The per-owner limits that this process enforces.</summary>
    public BucketLimits Limits { get; init; } = DefaultLimits;

    /// <summary>Whether the operator has set the number of shards.</summary>
    public bool AreShardsFixed { get; init; }

    /// <summary>Whether the operator has set the cache's size.</summary>
    public bool IsCacheFixed { get; init; }

    /// <summary>The size of new segments of the node log.</summary>
    public int SegmentBytes { get; init; } = SegmentBytesDefault;

    public static MetadataSettings Read(SettingsReader settings, bool hasRole)
    {
        IReadOnlyList<DataNodeId>? members = settings.Get(MembersKey);
        MetadataPlace place = (hasRole, members) switch
        {
            (true, null) => MetadataPlace.Local,
            (true, _) => MetadataPlace.Member,
            (_, null) => MetadataPlace.None,
            _ => MetadataPlace.Client,
        };
        return new MetadataSettings(
            place,
            members ?? [],
            settings.Get(ShardsKey),
            settings.Get(BucketShardsKey),
            settings.Get(CacheKey),
            settings.Get(ElectionTimeoutKey))
        {
            PeerTimeouts = PeerTimeouts.Read(settings),
            AreShardsFixed = settings.IsGiven(ShardsKey.Name),
            IsCacheFixed = settings.IsGiven(CacheKey.Name),
            SegmentBytes = settings.Get(ModeSettings.MetadataSegment),
            Limits = DefaultLimits with
            {
                BucketsPerOwner = settings.Get(BucketsPerOwnerKey),
                DocumentBytesPerOwner = settings.Get(DocumentsPerOwnerKey),
            },
        };
    }

    public MetadataOptions ToOptions() => new()
    {
        LogSegmentBytes = SegmentBytes,
        MemoryShare = MemoryBudget.OfProcess.Share,
        ShardCount = Shards,
        BucketShardCount = BucketShards,
        CacheBytes = CacheBytes,
        CacheGrowthBytes = IsCacheFixed ? 0 : MemoryBudget.OfProcess.MetadataGrowthBytes,
        Limits = Limits,
    };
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
