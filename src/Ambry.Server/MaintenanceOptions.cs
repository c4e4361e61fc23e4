using Ambry.Protocol;
using Ambry.Store.Compaction;

namespace Ambry.Server;

/// <summary>Settings for compaction, scrubbing and hard delete. Rates are per disk.</summary>
public sealed class MaintenanceOptions
{
    /// <summary>How long a deleted blob can be undeleted; seven days, as in LinkedIn's Ambry.</summary>
    public TimeSpan DeletedRetention { get; set; } = TimeSpan.FromDays(7);

    /// <summary>
    /// The account of S3's objects. No client can undelete them, so their retention shrinks as a disk fills. Null gives
    /// every blob the full retention.
    /// </summary>
    public ushort? ObjectAccount { get; set; }

    /// <summary>The least that the retention of objects shrinks to. A minute lets most running reads end.</summary>
    public TimeSpan DeletedRetentionMin { get; set; } = TimeSpan.FromMinutes(1);

    public ICompactionPolicy CompactionPolicy { get; set; } = new StatsBasedPolicy();

    public ThrottleOptions CompactionRate { get; set; } = ThrottleOptions.Compaction;

    /// <summary>Whether compaction exceeds its rate as far as overwrites or a lack of space require.</summary>
    public bool CompactionFollowsWrites { get; set; }

    /// <summary>The longest that a put waits so that compaction can free space in time; zero for no wait.</summary>
    public TimeSpan PutDelayMax { get; set; }

    /// <summary>A store with no more index entries is scanned whenever garbage is due. Fewer only in tests.</summary>
    internal long SmallStoreEntries { get; set; } = 10_000;

    /// <summary>1 MiB/s: 1 % of a hard disk's sequential rate, or 84 GiB a day. 0 disables the scrubber.</summary>
    public long ScrubBytesPerSecond { get; set; } = 1 << 20;

    /// <summary>The rate rises as far as needed to verify a disk's data in this time; null keeps it fixed.</summary>
    public TimeSpan? ScrubPassTime { get; set; }

    /// <summary>
    /// The minimum time between the starts of two passes over a store. Without it a small store is read constantly.
    /// </summary>
    public TimeSpan ScrubInterval { get; set; } = TimeSpan.FromDays(1);

    /// <summary>Whether content is overwritten once the retention is over, before compaction removes it.</summary>
    public bool HardDelete { get; set; }

    /// <summary>100 KiB/s, as in LinkedIn's Ambry.</summary>
    public long HardDeleteBytesPerSecond { get; set; } = 100 * 1024;

    /// <summary>
    /// A pass examines every delete of a store, so it runs only often enough to find a useful number of new ones.
    /// </summary>
    public TimeSpan HardDeleteInterval { get; set; } = TimeSpan.FromDays(1);

    /// <summary>
    /// For tests: overrides the LSN up to which tombstones have reached all peers. Replication normally supplies it.
    /// Without either, a replica with peers purges no tombstones.
    /// </summary>
    public Func<PartitionId, long>? TombstoneFloorLsn { get; set; }

    /// <exception cref="ArgumentException">A value is out of range.</exception>
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(DeletedRetention, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(DeletedRetentionMin, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfNegative(ScrubBytesPerSecond);
        ArgumentOutOfRangeException.ThrowIfNegative(HardDeleteBytesPerSecond);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ScrubPassTime ?? TimeSpan.MaxValue, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(ScrubInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(HardDeleteInterval, TimeSpan.Zero);
    }

    /// <summary>The LSN up to which a store may purge tombstones.</summary>
    /// <param name="replicas">The partition's replica count; 0 if it is not in the layout.</param>
    /// <param name="replicated">Returns the LSN that all peers have passed; null without replication.</param>
    internal long FloorOf(PartitionId partition, int replicas, Func<PartitionId, long>? replicated) =>
        TombstoneFloorLsn is { } floor ? floor(partition)
        : replicas == 1 ? long.MaxValue
        : replicas > 1 && replicated is not null ? replicated(partition)
        : 0;
}
