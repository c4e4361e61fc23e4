using Ambry.ClusterMap;
using Ambry.Protocol;

namespace Ambry.Router;

/// <summary>
/// The router's chunking, quorum and memory settings. Defaults follow LinkedIn's Ambry where it has one.
/// </summary>
public sealed class RouterOptions
{
    /// <summary>
    /// Content of a chunk; at most 4 MiB. Smaller only in tests: a composite's size limit shrinks with its square.
    /// </summary>
    public int ChunkSizeBytes { get; set; } = BlobLimits.MaxContentBytes;

    /// <summary>Chunks of one put or one read that are in memory at once; at least 1.</summary>
    public int ChunksInFlight { get; set; } = 4;

    /// <summary>
    /// The memory for all operations' content; at least two chunks. Operations beyond it wait, then are refused.
    /// Small reads have a reserve of another sixteenth, and erasure coding has another quarter.
    /// </summary>
    public long MemoryBudgetBytes { get; set; } = 256L * 1024 * 1024;

    /// <summary>
    /// The block size of composite reads once a quarter of the budget is in use; a sixteenth of it from seven eighths
    /// on. At least 1.
    /// </summary>
    public int ReadBlockBytesMin { get; set; } = 1024 * 1024;

    /// <summary>
    /// How long an operation waits for the budget while no bytes are released, in addition to the 16 seconds that a
    /// chunk may take on a slow link. The total wait is capped at three times that sum, about a client's timeout.
    /// </summary>
    public TimeSpan MemoryWaitMax { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Operations that may wait for the budget; further ones are refused at once. At least 0.</summary>
    public int MemoryWaitersMax { get; set; } = 1024;

    /// <summary>
    /// Blobs of at least this size prefer coded partitions, and smaller ones replicated partitions; from 0. A small
    /// blob's fragments would cost more in records and seeks than they save in bytes.
    /// </summary>
    public int CodeFromBytes { get; set; } = 128 * 1024;

    /// <summary>Local replicas that a chunk is sent to, except in a disk set; at least the success target.</summary>
    public int PutParallelism { get; set; } = 3;

    /// <summary>
    /// Local replicas that must have a chunk durably; at least 1, and never more than the partition has.
    /// </summary>
    public int PutSuccessTarget { get; set; } = 2;

    /// <summary>
    /// How long a put waits for a straggler after the quorum; less under memory pressure. The straggler then gets the
    /// chunk by replication, and counts as hung unless the transfer was progressing. More than zero.
    /// </summary>
    public TimeSpan PutStragglerWait { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a local replica may take for a read before the next is asked, even if the hedges for slow replicas are
    /// used up. A hung node can delay a nested blob by three times this. More than zero.
    /// </summary>
    public TimeSpan ReadPatience { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The same for a replica in another data centre, where a slow link must not count as a hung node.
    /// </summary>
    public TimeSpan ReadPatienceRemote { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The average number of hedged requests per read, sent after the 90th percentile latency; 0 (none) to 1.
    /// </summary>
    public double HedgeShare { get; set; } = 0.1;

    /// <summary>Whether reads try a node that is much slower than its peers after them.</summary>
    public bool AvoidSlowNodes { get; set; } = true;

    /// <summary>How long a "not found" result is cached; zero disables the cache.</summary>
    public TimeSpan NotFoundCacheTime { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>The number of ids in that cache; at least 1. About a hundred bytes each.</summary>
    public int NotFoundCacheCapacity { get; set; } = 10_000;

    /// <summary>Further partitions tried when a chunk misses its quorum; from 0.</summary>
    public int SlippedPutAttempts { get; set; } = 1;

    /// <summary>How long a partition that reported itself sealed is the last choice of puts.</summary>
    public TimeSpan SealedBackoff { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The quorum of a delete or TTL update; at least 1, and capped at the partition's replica count.
    /// </summary>
    public int DeleteSuccessTarget { get; set; } = 2;

    /// <summary>Parts of one composite that are being deleted, or changed, at once; at least 1.</summary>
    public int DeletesInFlight { get; set; } = 8;

    /// <summary>The background deleter's queue size; at least 1. Further ids are left to the garbage scan.</summary>
    public int BackgroundDeleteCapacity { get; set; } = 100_000;

    /// <summary>Attempts for one id before it is left to the garbage scan; at least 1.</summary>
    public int BackgroundDeleteAttempts { get; set; } = 10;

    /// <summary>Wait after the first failed background delete; doubles with each, up to a hundred times.</summary>
    public TimeSpan BackgroundDeleteBackoff { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How many small machines this one equals, by its cores or disks; at least 1. It multiplies the chunks that are
    /// written at once.
    /// </summary>
    public int Scale { get; set; } = 1;

    /// <summary>When a node, disk or replica counts as down.</summary>
    public FailureDetectorOptions FailureDetector { get; set; } = new();

    internal ByteBudget CreateBudget(long capacityBytes, TimeProvider time) =>
        new(capacityBytes, MemoryWaitersMax, MemoryWaitMax + SlowLink.TimeOf(ChunkSizeBytes), time);

    /// <exception cref="ArgumentOutOfRangeException">A value is out of its range.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ChunkSizeBytes, CompositeFormat.EncodedLength(2));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ChunkSizeBytes, BlobLimits.MaxContentBytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(ChunksInFlight, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MemoryBudgetBytes, 2L * ChunkSizeBytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(MemoryWaitersMax, 0);
        ArgumentOutOfRangeException.ThrowIfLessThan(ReadBlockBytesMin, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(CodeFromBytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(PutSuccessTarget, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(PutParallelism, PutSuccessTarget);
        ArgumentOutOfRangeException.ThrowIfLessThan(SlippedPutAttempts, 0);
        ArgumentOutOfRangeException.ThrowIfLessThan(DeleteSuccessTarget, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(DeletesInFlight, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(BackgroundDeleteCapacity, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(BackgroundDeleteAttempts, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(PutStragglerWait, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ReadPatience, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ReadPatienceRemote, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfNegative(HedgeShare);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(HedgeShare, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(NotFoundCacheTime, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(NotFoundCacheCapacity, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(Scale, 1);
        FailureDetector.Validate();
    }
}
