using System.Text;

namespace Ambry.Admin.Metrics;

/// <summary>The measurements of one instrument with one set of tags. Thread safe.</summary>
internal sealed class MetricSeries(KeyValuePair<string, object?>[] tags, bool hasBuckets)
{
    /// <summary>Bucket bounds in seconds, from a cached read to a timed-out request.</summary>
    public static readonly double[] Bounds =
        [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

    /// <summary>More stripes would cost memory in every series and rarely save a wait.</summary>
    private static readonly int StripeCount = Math.Min(Environment.ProcessorCount, 16);

    // Each processor writes its own stripe, so that requests share no cache line here. A gauge uses only the first.
    private readonly Stripe?[] _stripes = new Stripe?[StripeCount];

    public bool Has(ReadOnlySpan<KeyValuePair<string, object?>> others)
    {
        if (others.Length != tags.Length)
        {
            return false;
        }

        for (int i = 0; i < tags.Length; i++)
        {
            if (tags[i].Key != others[i].Key || !Equals(tags[i].Value, others[i].Value))
            {
                return false;
            }
        }

        return true;
    }

    public void Add(double value) => OwnStripe().Add(bucket: 0, value);

    public void Set(double value) => StripeAt(0).Set(value);

    public void Observe(double value)
    {
        int bucket = 0;
        while (bucket < Bounds.Length && value > Bounds[bucket])
        {
            bucket++;
        }

        OwnStripe().Add(bucket, value);
    }

    public object? TagOf(string key) => Array.Find(tags, tag => tag.Key == key).Value;

    /// <summary>Adds the counts to the given ones, and returns the sum of the values.</summary>
    public double AddTo(long[] buckets) => _stripes.Sum(stripe => stripe?.AddTo(buckets) ?? 0);

    public double Sum() => AddTo(new long[Bounds.Length + 1]);

    public void Write(StringBuilder text, string name)
    {
        var buckets = new long[Bounds.Length + 1];
        double sum = AddTo(buckets);
        if (!hasBuckets)
        {
            Line(text, name, null, MetricsText.Number(sum));
            return;
        }

        long count = 0;
        for (int i = 0; i < buckets.Length; i++)
        {
            count += buckets[i];
            string bound = i < Bounds.Length ? MetricsText.Number(Bounds[i]) : "+Inf";
            Line(text, $"{name}_bucket", bound, MetricsText.Number(count));
        }

        Line(text, $"{name}_sum", null, MetricsText.Number(sum));
        Line(text, $"{name}_count", null, MetricsText.Number(count));
    }

    private Stripe OwnStripe() => StripeAt(Thread.GetCurrentProcessorId() % StripeCount);

    private Stripe StripeAt(int index) =>
        _stripes[index] ?? LazyInitializer.EnsureInitialized(ref _stripes[index], static () => new Stripe());

    private void Line(StringBuilder text, string name, string? bound, string value)
    {
        text.Append(name);
        char before = '{';
        foreach ((string key, object? tag) in tags)
        {
            text.Append(before).Append(key.Replace('.', '_')).Append("=\"").Append(Escape(tag)).Append('"');
            before = ',';
        }

        if (bound is not null)
        {
            text.Append(before).Append("le=\"").Append(bound).Append('"');
            before = ',';
        }

        text.Append(before == '{' ? "" : "}").Append(' ').Append(value).Append('\n');
    }

    public static string Escape(object? value) => (value?.ToString() ?? "")
        .Replace("\\", "\\\\", StringComparison.Ordinal)
        .Replace("\"", "\\\"", StringComparison.Ordinal)
        .Replace("\n", "\\n", StringComparison.Ordinal);

    /// <summary>A share of the measurements, guarded by <c>_gate</c>.</summary>
    private sealed class Stripe
    {
        private readonly Lock _gate = new();
        private readonly long[] _buckets = new long[Bounds.Length + 1];
        private double _sum;

        public void Add(int bucket, double value)
        {
            lock (_gate)
            {
                _buckets[bucket]++;
                _sum += value;
            }
        }

        public void Set(double value)
        {
            lock (_gate)
            {
                _sum = value;
            }
        }

        /// <summary>Adds the counts to the given ones, and returns the sum of the values.</summary>
        public double AddTo(long[] buckets)
        {
            lock (_gate)
            {
                for (int i = 0; i < buckets.Length; i++)
                {
                    buckets[i] += _buckets[i];
                }

                return _sum;
            }
        }
    }
}
