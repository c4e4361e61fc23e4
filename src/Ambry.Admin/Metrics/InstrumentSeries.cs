using System.Diagnostics.Metrics;
using System.Text;

namespace Ambry.Admin.Metrics;

/// <summary>The measurements of one instrument, one series per set of tags. Thread safe.</summary>
internal sealed class InstrumentSeries
{
    /// <summary>Tags come from closed sets; this bounds cardinality if one does not.</summary>
    private const int SeriesMax = 10_000;

    private readonly Lock _gate = new();
    private readonly bool _isObservable;
    private readonly bool _isGauge;
    private readonly bool _hasBuckets;
    private volatile MetricSeries[] _all = [];

    public InstrumentSeries(Instrument instrument)
    {
        string type = instrument.GetType().Name.Split('`')[0];
        bool isHistogram = type == "Histogram";
        bool isCounter = type.EndsWith("Counter", StringComparison.Ordinal)
            && !type.EndsWith("UpDownCounter", StringComparison.Ordinal);
        Name = NameOf(instrument, isCounter);
        Description = (instrument.Description ?? "").ReplaceLineEndings(" ");
        Kind = isHistogram ? "histogram" : isCounter ? "counter" : "gauge";
        _isObservable = instrument.IsObservable;
        _isGauge = type.EndsWith("Gauge", StringComparison.Ordinal);
        _hasBuckets = isHistogram;
    }

    public string Name { get; }

    public string Description { get; }

    public string Kind { get; }

    public IReadOnlyList<MetricSeries> All => _all;

    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (Find(_all, tags) is { } series || (series = TryAdd(tags)) is not null)
        {
            if (_hasBuckets)
            {
                series.Observe(value);
            }
            else if (_isGauge)
            {
                series.Set(value);
            }
            else
            {
                series.Add(value);
            }
        }
    }

    /// <summary>
    /// Resets observed values before each scrape, because several sources may add up under one set of tags.
    /// </summary>
    public void BeginObservation()
    {
        if (_isObservable)
        {
            lock (_gate)
            {
                _all = [];
            }
        }
    }

    public void Write(StringBuilder text, string name)
    {
        text.Append("# HELP ").Append(name).Append(' ').Append(Description).Append('\n');
        text.Append("# TYPE ").Append(name).Append(' ').Append(Kind).Append('\n');
        foreach (MetricSeries series in _all)
        {
            series.Write(text, name);
        }
    }

    private static MetricSeries? Find(MetricSeries[] all, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (MetricSeries series in all)
        {
            if (series.Has(tags))
            {
                return series;
            }
        }

        return null;
    }

    private MetricSeries? TryAdd(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        lock (_gate)
        {
            if (Find(_all, tags) is { } present)
            {
                return present;
            }

            if (_all.Length >= SeriesMax)
            {
                return null;
            }

            var made = new MetricSeries(tags.ToArray(), _hasBuckets);
            _all = [.. _all, made];
            return made;
        }
    }

    /// <summary>Follows Prometheus naming: a unit suffix, and "total" for counters.</summary>
    private static string NameOf(Instrument instrument, bool isCounter)
    {
        string unit = instrument.Unit switch
        {
            "s" => "_seconds",
            "By" => "_bytes",
            _ => "",
        };
        string name = instrument.Name.Replace('.', '_').Replace('-', '_');
        if (!name.EndsWith(unit, StringComparison.Ordinal))
        {
            name += unit;
        }

        return isCounter ? name + "_total" : name;
    }
}
