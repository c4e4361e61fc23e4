using Microsoft.Extensions.Logging;

namespace Ambry.Store;

/// <summary>The settings, clocks and telemetry of one store. Immutable.</summary>
/// <param name="Name">The store's name in log lines.</param>
/// <param name="Disk">The disk's name in metrics.</param>
internal sealed record StoreServices(
    BlobStoreOptions Options, TimeProvider Time, ILogger Logger, string Name, string Disk)
{
    public StoreClock Clock { get; } = new(Time);

    public StoreMetrics Metrics => Options.Metrics;
}
