using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;
using Ambry.Admin.Api;
using Ambry.Admin.Undo;
using Ambry.ClusterMap.Planning;
using Ambry.Server.Audit;

namespace Ambry.Admin.Metrics;

/// <summary>
/// Exposes all metrics of this process as Prometheus text. Collects from construction on. Thread safe.
/// </summary>
internal sealed class MetricsText : IDisposable
{
    private const string OwnPrefix = "Ambry.";

    /// <summary>Marks the meters that stand in where a component has none; their gauges always read zero.</summary>
    private const string PlaceholderSuffix = ".None";

    /// <summary>Memory, garbage collection, threads and exceptions.</summary>
    public const string RuntimeMeter = "System.Runtime";

    /// <summary>.NET 10 declared these gauges as counters, and dashboards have their names of that time.</summary>
    private static readonly string[] FormerCounters =
        ["dotnet_thread_pool_queue_length", "dotnet_thread_pool_thread_count"];

    private readonly Lock _gate = new();
    private readonly MeterListener _listener = new();
    private readonly Meter _process = new(ReadinessMetrics.MeterName);
    private readonly SortedDictionary<string, InstrumentSeries> _instruments = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Lazy<GaugeReader>> _readers = [];
    private readonly Func<Instrument, bool> _isWanted;

    /// <param name="isOwn">Chooses among the instruments of several servers in one process; null takes all.</param>
    public MetricsText(Func<Instrument, bool>? isOwn = null)
    {
        _isWanted = instrument => IsExported(instrument.Meter.Name) && isOwn?.Invoke(instrument) != false;
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (_isWanted(instrument))
            {
                listener.EnableMeasurementEvents(instrument, AddInstrument(instrument));
            }
        };

        // The state is null if the instrument's meter is disposed during a scrape.
        _listener.SetMeasurementEventCallback<double>(
            (_, value, tags, state) => (state as InstrumentSeries)?.Record(value, tags));
        _listener.SetMeasurementEventCallback<long>(
            (_, value, tags, state) => (state as InstrumentSeries)?.Record(value, tags));
        _listener.SetMeasurementEventCallback<int>(
            (_, value, tags, state) => (state as InstrumentSeries)?.Record(value, tags));
        _listener.Start();
    }

    /// <param name="cause">Returns null while the process is ready.</param>
    public void WatchReadiness(Func<string?> cause) => ReadinessMetrics.Watch(_process, cause);

    /// <inheritdoc cref="ToleranceMetrics.Watch"/>
    public void WatchTolerance(Func<FaultTolerance?> latest, Func<bool> isDiskSet) =>
        ToleranceMetrics.Watch(_process, latest, isDiskSet);

    /// <inheritdoc cref="RoomMetrics.Watch"/>
    public void WatchRoom(Func<long?> latest) => RoomMetrics.Watch(_process, latest);

    /// <inheritdoc cref="TierMetrics.Watch"/>
    public void WatchTiers(Func<TierStatus?> latest) => TierMetrics.Watch(_process, latest);

    /// <inheritdoc cref="RecodingMetrics.Watch"/>
    public void WatchRecoding(Func<RecodingStatus?> latest) => RecodingMetrics.Watch(_process, latest);

    /// <inheritdoc cref="SpaceReports.Watch"/>
    public void WatchUndo(Func<SpaceReport?> latest, TimeProvider time) => SpaceReports.Watch(_process, latest, time);

    /// <inheritdoc cref="LossMetrics.Watch"/>
    public void WatchLosses(Func<Objects.Losses.LossReport?> latest, TimeProvider time) =>
        LossMetrics.Watch(_process, latest, time);

    /// <inheritdoc cref="FullBackupMetrics.Watch"/>
    public void WatchBackups(Func<IReadOnlyList<Backup.Runs.NamedBackup>?> latest, TimeProvider time) =>
        FullBackupMetrics.Watch(_process, latest, time);

    /// <inheritdoc cref="AuditMetrics.Watch"/>
    public void WatchAudit(Func<AuditResult?> latest, TimeProvider time) => AuditMetrics.Watch(_process, latest, time);

    /// <summary>Returns the series by their Prometheus name; those of the last scrape if they are observed.</summary>
    public IReadOnlyList<MetricSeries> SeriesOf(string name)
    {
        lock (_gate)
        {
            return _instruments.GetValueOrDefault(name)?.All ?? [];
        }
    }

    /// <inheritdoc cref="GaugeReader.Read"/>
    public List<(string Tag, long Value)> Observe(string gauge) =>
        _readers.GetOrAdd(gauge, name => new Lazy<GaugeReader>(() => new GaugeReader(name, _isWanted))).Value.Read();

    public string Render()
    {
        lock (_gate)
        {
            foreach (InstrumentSeries instrument in _instruments.Values)
            {
                instrument.BeginObservation();
            }

            _listener.RecordObservableInstruments();
            var text = new StringBuilder();
            foreach ((string name, InstrumentSeries instrument) in _instruments)
            {
                instrument.Write(text, name);
                if (FormerCounters.Contains(name))
                {
                    instrument.Write(text, $"{name}_total");
                }
            }

            return text.ToString();
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        _process.Dispose();
        foreach (Lazy<GaugeReader> reader in _readers.Values)
        {
            reader.Value.Dispose();
        }
    }

    internal static string Number(double value) => value.ToString("R", CultureInfo.InvariantCulture);

    internal static bool IsExported(string meter) => meter == RuntimeMeter
        || (meter.StartsWith(OwnPrefix, StringComparison.Ordinal)
            && !meter.EndsWith(PlaceholderSuffix, StringComparison.Ordinal));

    /// <summary>Instruments of one name share their series, because Prometheus accepts each series once.</summary>
    private InstrumentSeries AddInstrument(Instrument instrument)
    {
        var series = new InstrumentSeries(instrument);
        lock (_gate)
        {
            return _instruments.TryAdd(series.Name, series) ? series : _instruments[series.Name];
        }
    }
}
