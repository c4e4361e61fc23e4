using System.Diagnostics.Metrics;

namespace Ambry.Tests.Objects;

/// <summary>Sums what is counted, by instrument and value of its first tag.</summary>
internal sealed class TestMeters : IMeterFactory
{
    private readonly List<Meter> _meters = [];
    private readonly MeterListener _listener = new();
    private readonly Dictionary<(string Instrument, string Tag), long> _sums = [];

    public TestMeters()
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (_meters.Contains(instrument.Meter))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            lock (_sums)
            {
                var key = (instrument.Name, tags.Length > 0 ? $"{tags[0].Value}" : "");
                _sums[key] = _sums.GetValueOrDefault(key) + value;
            }
        });
        _listener.Start();
    }

    public Meter Create(MeterOptions options)
    {
        var meter = new Meter(options);
        _meters.Add(meter);
        return meter;
    }

    /// <summary>Adds the present values of the gauges to their sums.</summary>
    public void Observe() => _listener.RecordObservableInstruments();

    public long Sum(string instrument, string tag)
    {
        lock (_sums)
        {
            return _sums.GetValueOrDefault((instrument, tag));
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        _meters.ForEach(meter => meter.Dispose());
    }
}
