using Ambry.Objects;
using Ambry.Server;
using Ambry.Store.Compaction;

namespace Ambry.Configuration;

/// <summary>The settings for background work on a node's disks. Rates are per disk and second.</summary>
/// <param name="CompactionBytesPerSecond">The compaction rate limit; 0 for no limit.</param>
/// <param name="ScrubBytesPerSecond">The scrub rate; 0 disables scrubbing.</param>
internal readonly record struct StorageSettings(
    TimeSpan DeletedRetention, long CompactionBytesPerSecond, long ScrubBytesPerSecond, bool HardDelete)
{
    public TimeSpan DeletedRetentionMin { get; init; } = ServerSettings.DeletedRetentionMin.Absent;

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
            ScrubBytesPerSecond = ScrubBytesPerSecond,
            HardDelete = HardDelete,
        };
    }
}
