using Ambry.Store.Compaction;
using Ambry.Store.Index;
using Microsoft.Extensions.Logging;

namespace Ambry.Store;

/// <summary>The settings, clocks and telemetry of one store. Thread safe.</summary>
/// <param name="Name">The store's name in log lines.</param>
/// <param name="Disk">The disk's name in metrics.</param>
internal sealed record StoreServices(
    BlobStoreOptions Options, TimeProvider Time, ILogger Logger, string Name, string Disk)
{
    public StoreClock Clock { get; } = new(Time);

    public ContentRetention Retention { get; } = new();

    public DamagedBlobs Damaged { get; } = new();

    public DeletedContent Deleted { get; } = new();

    public StoreMetrics Metrics => Options.Metrics;

    /// <summary>How long the content of a blob is retained if this record is its delete.</summary>
    public TimeSpan RetentionOf(in IndexEntry newest) => TimeSpan.FromMilliseconds(
        Retention.Current.Shorten(newest, (long)Options.DeletedRetention.TotalMilliseconds));
}
