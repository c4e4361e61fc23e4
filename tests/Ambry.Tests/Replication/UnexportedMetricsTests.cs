using System.Diagnostics.Metrics;
using Ambry.Replication;
using Ambry.Store;
using Ambry.Testing.Replication;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Replication;

/// <summary>The metrics of nodes without a meter factory live as long as the process.</summary>
public sealed class UnexportedMetricsTests
{
    [Theory]
    [InlineData(ReplicationMetrics.MeterName)]
    [InlineData(StoreMetrics.MeterName)]
    public async Task They_keep_no_node_alive(string meter)
    {
        await ReplicationWorld.StartAsync();
        (int gauges, int measurements) = (0, 0);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.IsObservable && instrument.Meter.Name == meter + ".None")
            {
                gauges++;
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, _, _, _) => measurements++);
        listener.Start();

        listener.RecordObservableInstruments();

        gauges.ShouldBePositive();
        measurements.ShouldBe(0, "a gauge reports only the nodes that it holds");
    }
}
