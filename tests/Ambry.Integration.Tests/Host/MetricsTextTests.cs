using System.Diagnostics.Metrics;
using Ambry.Admin.Metrics;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Host;

public sealed class MetricsTextTests
{
    private static readonly KeyValuePair<string, object?> OfDisk = new("disk", "a\"b");

    [Fact]
    public void Instruments_of_one_name_make_one_series_and_placeholders_make_none()
    {
        using var text = new MetricsText();
        using var first = new Meter("Ambry.First");
        using var second = new Meter("Ambry.Second");
        using var placeholder = new Meter("Ambry.First.None");
        first.CreateCounter<long>("ambry.test.shared").Add(2);
        second.CreateCounter<long>("ambry.test.shared").Add(3);
        first.CreateObservableGauge("ambry.test.lag", () => 7);
        placeholder.CreateObservableGauge("ambry.test.lag", () => 0);

        var series = Scrape.Parse(text.Render());

        series["ambry_test_shared_total"].ShouldBe(5);
        series["ambry_test_lag"].ShouldBe(7);
    }

    [Theory]
    [InlineData("dotnet_thread_pool_queue_length")]
    [InlineData("dotnet_thread_pool_thread_count")]
    public void A_gauge_that_the_runtime_once_called_a_counter_has_both_names(string name)
    {
        using var text = new MetricsText();

        var series = Scrape.Parse(text.Render());

        series[$"{name}_total"].ShouldBe(series[name]);
    }

    [Fact]
    public void A_meter_that_is_disposed_during_a_scrape_does_not_fail_it()
    {
        using var text = new MetricsText();
        using var closing = new Meter("Ambry.Closing");
        foreach (string name in (string[])["first", "second", "third"])
        {
            closing.CreateObservableGauge($"ambry.test.{name}", () =>
            {
                closing.Dispose();
                return 1;
            });
        }

        text.Render().ShouldContain("# TYPE ambry_test_first gauge");
    }

    [Fact]
    public void Measurements_of_all_processors_add_up_in_one_series()
    {
        using var text = new MetricsText();
        using var meter = new Meter("Ambry.Parallel");
        Counter<long> count = meter.CreateCounter<long>("ambry.test.parallel");
        Histogram<double> times = meter.CreateHistogram<double>("ambry.test.spread", "s");

        Parallel.For(0, 100_000, _ =>
        {
            count.Add(3);
            times.Record(0.5);
        });

        var series = Scrape.Parse(text.Render());
        series["ambry_test_parallel_total"].ShouldBe(300_000);
        series["ambry_test_spread_seconds_count"].ShouldBe(100_000);
        series["ambry_test_spread_seconds_sum"].ShouldBe(50_000);
    }

    [Fact]
    public void Counters_gauges_and_histograms_are_written_as_prometheus_reads_them()
    {
        using var text = new MetricsText();
        using var meter = new Meter("Ambry.MetricsTextTests");
        using var other = new Meter("Somebody.Else");
        Counter<long> bytes = meter.CreateCounter<long>("ambry.test.sent", "By", "What was sent");
        Histogram<double> times = meter.CreateHistogram<double>("ambry.test.time", "s", "How long it took");
        meter.CreateObservableUpDownCounter(
            "ambry.test.used", () => new Measurement<long>[] { new(3, OfDisk), new(4, OfDisk) });
        other.CreateCounter<long>("foreign").Add(1);

        bytes.Add(5, new KeyValuePair<string, object?>("to", "x"));
        bytes.Add(6, new KeyValuePair<string, object?>("to", "x"));
        bytes.Add(1, new KeyValuePair<string, object?>("to", "y"));
        times.Record(0.002);
        times.Record(100);
        text.Render();
        string[] lines = text.Render().Split('\n');

        lines.ShouldContain("# HELP ambry_test_sent_bytes_total What was sent");
        lines.ShouldContain("# TYPE ambry_test_sent_bytes_total counter");
        lines.ShouldContain("ambry_test_sent_bytes_total{to=\"x\"} 11");
        lines.ShouldContain("ambry_test_sent_bytes_total{to=\"y\"} 1");
        lines.ShouldContain("ambry_test_time_seconds_bucket{le=\"0.001\"} 0");
        lines.ShouldContain("ambry_test_time_seconds_bucket{le=\"0.0025\"} 1");
        lines.ShouldContain("ambry_test_time_seconds_bucket{le=\"30\"} 1");
        lines.ShouldContain("ambry_test_time_seconds_bucket{le=\"+Inf\"} 2");
        lines.ShouldContain("ambry_test_time_seconds_sum 100.002");
        lines.ShouldContain("ambry_test_time_seconds_count 2");
        lines.ShouldContain("ambry_test_used{disk=\"a\\\"b\"} 7");
        lines.ShouldContain("# TYPE dotnet_gc_heap_total_allocated_bytes_total counter");
        lines.ShouldNotContain(line => line.Contains("foreign", StringComparison.Ordinal));
    }
}
