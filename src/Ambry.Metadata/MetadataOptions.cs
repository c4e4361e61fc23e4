using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Metadata;

/// <summary>Options for a node's part of the metadata store. Immutable.</summary>
public sealed record MetadataOptions
{
    /// <summary>About 300,000 writes, which is more than most single stores take between two backups.</summary>
    public const int LogHistoryBytesMax = 128 * 1024 * 1024;

    /// <summary>The node log's first segment. Three quarters of it hold the largest command.</summary>
    public const int FirstLogSegmentBytes = 10 * 1024 * 1024;

    /// <summary>A log segment, and the retained log, each take at most this part of a small disk.</summary>
    private const int LogDivisor = 128;

    /// <summary>
    /// The shard count; fixed when the folder is created, ignored afterwards. 4 serve one process well.
    /// </summary>
    public int ShardCount { get; init; } = 4;

    /// <summary>The default shard count of a bucket; 0 for all shards.</summary>
    public int BucketShardCount { get; init; }

    public DurabilityMode Durability { get; init; } = DurabilityMode.Group;

    /// <summary>The segment size of the node log, which is the unit in which flushed entries are freed.</summary>
    public int LogSegmentBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Limits the log that a Raft member retains only so that others catch up without a snapshot.</summary>
    public long LogRetainBytesMax { get; init; } = long.MaxValue;

    /// <summary>
    /// The flushed entries that a single process keeps in its log while the disk has room. With them, a copy of the
    /// running store can replace a shard's file that is older than the log, or torn.
    /// </summary>
    public long LogHistoryBytes { get; init; }

    /// <summary>The queue limit of a shard, about a tenth of a second of work. Further commands get Busy.</summary>
    public int QueueMaxCommands { get; init; } = 4096;

    /// <summary>Bytes of commands that may wait in one shard.</summary>
    public int QueueMaxBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary>Commands in one log entry, so that one sync serves many and an apply stays short.</summary>
    public int BatchMaxCommands { get; init; } = 1024;

    /// <summary>Bytes of commands in one log entry; a larger command gets its own entry.</summary>
    public int BatchMaxBytes { get; init; } = 2 * 1024 * 1024;

    /// <summary>
    /// The size of the read cache that all shards share. A key takes about 150 bytes and is cached with its neighbours.
    /// A miss reads from disk.
    /// </summary>
    public long CacheBytes { get; init; } = 40 * 1024 * 1024;

    /// <summary>The most that the cache of a large store adds to <see cref="CacheBytes"/>.</summary>
    public long CacheGrowthBytes { get; init; }

    /// <summary>The fraction of their full sizes that memtables and the log's cache get; at most 1.</summary>
    public double MemoryShare { get; init; } = 1;

    /// <summary>The per-owner quotas that this process enforces.</summary>
    public BucketLimits Limits { get; init; } = new();

    /// <summary>How often the flushed part of the log is freed.</summary>
    public TimeSpan MaintenancePeriod { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Receives the store's metrics.</summary>
    public MetadataMetrics Metrics { get; init; } = MetadataMetrics.None;

    /// <summary>Lists the store's background loops.</summary>
    public WorkerRegistry Workers { get; init; } = new(TimeProvider.System);

    /// <summary>
    /// Receives the node log after its recovery, before anything is appended. An exception aborts the opening.
    /// </summary>
    public Action<AppendLog>? OnLogOpened { get; init; }

    /// <summary>Set by a restore, which alone may open the folder that it has not finished.</summary>
    internal bool IsRestoring { get; init; }

    /// <summary>Returns these options with a node log that leaves a small or nearly full disk room to roll.</summary>
    public MetadataOptions FitTo(IDisk disk) => this with
    {
        LogSegmentBytes = (int)Math.Min(LogSegmentBytes, Math.Max(disk.FreeBytes / LogDivisor, FirstLogSegmentBytes)),
        LogRetainBytesMax = disk.TotalBytes / LogDivisor,
        LogHistoryBytes = Math.Min(LogHistoryBytesMax, disk.TotalBytes / LogDivisor),
    };

    /// <exception cref="ArgumentOutOfRangeException">An option is out of range.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ShardCount, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ShardCount, State.SlotMap.Slots);
        ArgumentOutOfRangeException.ThrowIfNegative(BucketShardCount);
        ArgumentOutOfRangeException.ThrowIfLessThan(LogSegmentBytes, AppendLogOptions.MinSegmentBytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(QueueMaxCommands, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(QueueMaxBytes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(BatchMaxCommands, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(BatchMaxBytes, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(CacheBytes);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MemoryShare);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(MaintenancePeriod, TimeSpan.Zero);
    }
}
