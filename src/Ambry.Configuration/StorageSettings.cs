using Ambry.Objects;
using Ambry.Server;
using Ambry.Store.Compaction;

namespace Ambry.Configuration;

/// <summary>The background work on a node's disks, and its keys. Rates are per disk and second.</summary>
/// <param name="CompactionBytesPerSecond">The compaction rate limit; 0 for no limit.</param>
/// <param name="ScrubBytesPerSecond">The scrub rate; 0 disables scrubbing.</param>
internal readonly record struct StorageSettings(
    TimeSpan DeletedRetention, long CompactionBytesPerSecond, long ScrubBytesPerSecond, bool HardDelete)
{
    public static readonly SettingsKey<TimeSpan> RetentionKey = SettingsKeys.Duration(
        "deletedRetention", "7d", "0s", "36500d", "How long deleted objects keep their space and can be restored.");

    public static readonly SettingsKey<TimeSpan> RetentionMinKey = SettingsKeys.Duration(
        "deletedRetentionMin",
        "1m",
        "0s",
        "36500d",
        "The least that the retention of deleted S3 objects shrinks to as a disk fills. With the value of "
        + "`deletedRetention` it never shrinks.");

    public static readonly SettingsKey<long> CompactionRateKey = SettingsKeys.Bytes(
        "compactionRate",
        "10MiB",
        "0",
        null,
        "Bytes a second that compaction copies at most; 0 for no limit. Unless it is set, the rate rises to keep up "
        + "with overwrites.");

    public static readonly SettingsKey<long> ScrubRateKey = SettingsKeys.Bytes(
        "scrubRate",
        "1MiB",
        "0",
        null,
        "Bytes a second of stored data that are verified; 0 verifies none. Unless it is set, the rate rises so that a "
        + "disk is verified within 30 days.");

    public static readonly SettingsKey<bool> HardDeleteKey = SettingsKeys.Switch(
        "hardDelete", false, "Whether deleted content is overwritten with zeros once its retention is over.");

    public static readonly SettingsKey<TimeSpan> IdleProbeKey = SettingsKeys.Duration(
        "idleProbeInterval", "6h", "10s", "30d", "How often an idle process tests its disks by a write.");

    public TimeSpan IdleProbeInterval { get; init; } = IdleProbeKey.Absent;

    /// <summary>Whether the operator has set the size of segments.</summary>
    public bool IsSegmentSizeFixed { get; init; }

    public TimeSpan DeletedRetentionMin { get; init; } = RetentionMinKey.Absent;

    /// <summary>Whether the operator has set the scrub rate, which then does not rise.</summary>
    public bool IsScrubRateFixed { get; init; }

    /// <summary>The same for the compaction rate.</summary>
    public bool IsCompactionRateFixed { get; init; }

    public static StorageSettings Read(SettingsReader settings) => new(
        settings.Get(RetentionKey),
        settings.Get(CompactionRateKey),
        settings.Get(ScrubRateKey),
        settings.Get(HardDeleteKey))
    {
        DeletedRetentionMin = settings.Get(RetentionMinKey),
        IdleProbeInterval = settings.Get(IdleProbeKey),
        IsSegmentSizeFixed = settings.IsGiven(ServerSettings.SegmentSize.Name),
        IsScrubRateFixed = settings.IsGiven(ScrubRateKey.Name),
        IsCompactionRateFixed = settings.IsGiven(CompactionRateKey.Name),
    };

    public MaintenanceOptions ToMaintenance()
    {
        ThrottleOptions defaults = ThrottleOptions.Compaction;
        return new MaintenanceOptions
        {
            DeletedRetention = DeletedRetention,
            DeletedRetentionMin = DeletedRetentionMin,
            ObjectAccount = ObjectStore.Account,
            CompactionRate = defaults with
            {
                BytesPerSecondMax = CompactionBytesPerSecond,
                BytesPerSecondMin = Math.Min(CompactionBytesPerSecond, defaults.BytesPerSecondMin),
            },
            CompactionFollowsWrites = !IsCompactionRateFixed,

            // A router waits one second for the last replica of a put, and two for any answer of a peer.
            PutDelayMax = TimeSpan.FromMilliseconds(800),
            ScrubBytesPerSecond = ScrubBytesPerSecond,

            // Of 30 days, five remain for the index files, for restarts and for times of overload.
            ScrubPassTime = IsScrubRateFixed ? null : TimeSpan.FromDays(25),
            HardDelete = HardDelete,
        };
    }
}
