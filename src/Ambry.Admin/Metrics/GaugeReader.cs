using System.Diagnostics.Metrics;

namespace Ambry.Admin.Metrics;

/// <summary>Observes the gauges of one name without the cost of a scrape. Thread safe.</summary>
internal sealed class GaugeReader : IDisposable
{
    private readonly Lock _gate = new();
    private readonly MeterListener _listener = new();
    private List<(string Tag, long Value)> _values = [];

    public GaugeReader(string name, Func<Instrument, bool> isWanted)
    {
        _listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == name && isWanted(instrument))
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((_, value, tags, _) => Add(value, tags));
        _listener.SetMeasurementEventCallback<double>((_, value, tags, _) => Add((long)value, tags));
        _listener.Start();
    }

    /// <summary>Returns each value with its first tag.</summary>
    public List<(string Tag, long Value)> Read()
    {
        lock (_gate)
        {
            _values = [];
            _listener.RecordObservableInstruments();
            return _values;
        }
    }

    public void Dispose() => _listener.Dispose();

    private void Add(long value, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        _values.Add((tags is [{ Value: string tag }, ..] ? tag : "", value));
}
