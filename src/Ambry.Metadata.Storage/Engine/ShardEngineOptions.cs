namespace Ambry.Metadata.Storage.Engine;

/// <summary>The limits and metrics of one shard's engine. <see cref="For"/> divides up the process's budget.</summary>
internal sealed record ShardEngineOptions
{
    private const long ProcessMemtableBytes = 96 << 20;
    private const int ProcessMemtableEntries = 180_000;
    private const long ProcessCheckpointLogBytes = 12 << 20;

    /// <summary>A third of a usual leaf. The default cache covers as much of a million keys.</summary>
    private const int CacheBytesPerLeaf = 4096;

    /// <summary>The memory for a row of the delta log. About half of the rows are deltas that a leaf holds.</summary>
    private const int BytesPerDeltaRow = 8;

    /// <summary>Flush at this many changes: enough that several share a leaf, few enough for a short replay.</summary>
    public int FlushEntries { get; init; } = 20_000;

    public long FlushBytes { get; init; } = 16 << 20;

    /// <summary>Flush at least this often when anything was applied, so that the log can be truncated.</summary>
    public TimeSpan FlushAgeMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The delay before retrying a flush that found the disk full.</summary>
    public TimeSpan FlushRetryPause { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// <see cref="IShardState.WaitForRoomAsync"/> waits above this limit. It also waits above half of it, excluding the
    /// entries that the running flush has merged, so writers are throttled to the flush rate instead of stalling until
    /// the flush ends.
    /// </summary>
    public int MemtableEntriesMax { get; init; } = 200_000;

    public long MemtableBytesMax { get; init; } = 64 << 20;

    /// <summary>A flush of a smaller shard rewrites few leaves anyway. This is about 100,000 keys.</summary>
    public int DeltaLeavesMin { get; init; } = 1024;

    /// <summary>Whether the first delta waits for <see cref="ShardEngine.AllowDeltas"/>.</summary>
    public bool AwaitsDeltaMark { get; init; }

    /// <summary>The memory for the places of deltas, which decides how many a leaf collects.</summary>
    public long DeltaBytes { get; init; } = 4 << 20;

    /// <summary>The budget of <see cref="LeafHints"/>.</summary>
    public long HintBytes { get; init; } = 4 << 20;

    /// <summary>16 leaves of 16 KB make a transaction of about 2 ms, for which a cache miss may have to wait.</summary>
    public int LeavesPerTransaction { get; init; } = 16;

    public long BytesPerTransaction { get; init; } = 1 << 20;

    /// <summary>LiteDB's checkpoint stalls its file for about 3 ms per MB of log.</summary>
    public long CheckpointLogBytes { get; init; } = 2 << 20;

    public long CacheBytes { get; init; } = 8 << 20;

    /// <summary>The most that the cache of a large shard adds to <see cref="CacheBytes"/>.</summary>
    public long CacheGrowthBytes { get; init; }

    /// <summary>The most reads queued for the engine thread. Further callers wait.</summary>
    public int QueueMax { get; init; } = 1024;

    /// <summary>The space reserved for the journal grows with the data file, up to this size.</summary>
    public long JournalPreallocateBytes { get; init; } = 16 << 20;

    /// <summary>A key or value above its limit is a bug in the caller.</summary>
    public int KeyBytesMax { get; } = LeafLimits.KeyBytesMax;

    public int ValueBytesMax { get; init; } = 8 << 20;

    public MetadataMetrics Metrics { get; init; } = MetadataMetrics.None;

    /// <summary>
    /// Divides one budget among a process's shards, so that memtables and caches do not grow with the shard count.
    /// </summary>
    public static ShardEngineOptions For(int shards, MetadataOptions options)
    {
        int entries = Math.Clamp(ProcessMemtableEntries / shards, 12_000, 60_000);
        long bytes = (long)(Math.Max(ProcessMemtableBytes / shards, 6 << 20) * options.MemoryShare);
        long cache = Math.Max(options.CacheBytes / shards, (long)((2 << 20) * options.MemoryShare));
        long growth = options.CacheGrowthBytes / shards;
        return new ShardEngineOptions
        {
            AwaitsDeltaMark = true,
            CacheBytes = cache,
            CacheGrowthBytes = growth,
            HintBytes = (cache + growth) / 2,
            DeltaBytes = (cache + growth) / 2,
            MemtableEntriesMax = entries,
            MemtableBytesMax = bytes,
            FlushEntries = entries / 3,
            FlushBytes = bytes / 3,
            CheckpointLogBytes = Math.Clamp(ProcessCheckpointLogBytes / shards, 512 << 10, 2 << 20),
            Metrics = options.Metrics,
        };
    }

    /// <summary>The cache grows with the shard, as far as memory allows.</summary>
    public long CacheBytesFor(int leaves) =>
        Math.Clamp((long)leaves * CacheBytesPerLeaf, CacheBytes, CacheBytes + CacheGrowthBytes);

    /// <summary>
    /// The scattered changes that share one rewriting of a leaf. More would slow scans, and save little.
    /// </summary>
    public int DeltasPerLeaf(int leaves) => (int)Math.Clamp(DeltaBytes / BytesPerDeltaRow / leaves, 8, 20);
}
