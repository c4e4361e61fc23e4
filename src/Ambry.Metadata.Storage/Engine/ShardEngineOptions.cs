namespace Ambry.Metadata.Storage.Engine;

/// <summary>The bounds of one shard's engine, and where it counts; <see cref="For"/> shares out what a process has.
/// </summary>
internal sealed record ShardEngineOptions
{
    private const long ProcessMemtableBytes = 96 << 20;
    private const int ProcessMemtableEntries = 180_000;
    private const long ProcessCheckpointLogBytes = 12 << 20;

    /// <summary>
    /// Fold when this many changes wait: enough that several meet in one leaf, few enough for a short replay.
    /// </summary>
    public int FlushEntries { get; init; } = 20_000;

    public long FlushBytes { get; init; } = 16 << 20;

    /// <summary>Fold at least this often when anything was applied, so that the log can be cut.</summary>
    public TimeSpan FlushAgeMax { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>After this pause a fold that found the disk full is tried again.</summary>
    public TimeSpan FlushRetryPause { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Above it <see cref="IShardState.WaitForRoomAsync"/> waits; above half of it too, not counting what the fold
    /// under way has merged, so that writers are slowed to the pace of folding rather than stopped until its end.
    /// </summary>
    public int MemtableEntriesMax { get; init; } = 200_000;

    public long MemtableBytesMax { get; init; } = 64 << 20;

    /// <summary>
    /// 16 leaves of 16 KB are a transaction of some 2 milliseconds, which is what a fetched read waits for.
    /// </summary>
    public int LeavesPerTransaction { get; init; } = 16;

    public long BytesPerTransaction { get; init; } = 1 << 20;

    /// <summary>LiteDB's checkpoint stalls its file for about 3 ms a MB of log.</summary>
    public long CheckpointLogBytes { get; init; } = 2 << 20;

    public long CacheBytes { get; init; } = 8 << 20;

    /// <summary>Reads waiting for the engine's thread; the next one waits for a place.</summary>
    public int QueueMax { get; init; } = 1024;

    public long JournalPreallocateBytes { get; init; } = 16 << 20;

    /// <summary>A key longer than this, or a value, is a fault of the caller.</summary>
    public int KeyBytesMax { get; init; } = 1_200;

    public int ValueBytesMax { get; init; } = 8 << 20;

    public MetadataMetrics Metrics { get; init; } = MetadataMetrics.None;

    /// <summary>
    /// So that all shards of a process stay within one budget: what waits in memory and what is cached do not grow with
    /// their number.
    /// </summary>
    public static ShardEngineOptions For(int shards, MetadataOptions options)
    {
        int entries = Math.Clamp(ProcessMemtableEntries / shards, 12_000, 60_000);
        long bytes = Math.Max(ProcessMemtableBytes / shards, 6 << 20);
        return new ShardEngineOptions
        {
            CacheBytes = Math.Max(options.CacheBytes / shards, 2 << 20),
            MemtableEntriesMax = entries,
            MemtableBytesMax = bytes,
            FlushEntries = entries / 3,
            FlushBytes = bytes / 3,
            CheckpointLogBytes = Math.Clamp(ProcessCheckpointLogBytes / shards, 512 << 10, 2 << 20),
            Metrics = options.Metrics,
        };
    }
}
