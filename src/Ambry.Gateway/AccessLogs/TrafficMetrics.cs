using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Ambry.Access.Records;

namespace Ambry.Gateway.AccessLogs;

/// <summary>
/// Counts requests and bytes by existing bucket and by authenticated account. Names beyond the limit share one series,
/// until an idle name makes room. Thread safe.
/// </summary>
internal sealed class TrafficMetrics
{
    private static readonly TimeSpan IdleLimit = TimeSpan.FromHours(1);
    private static readonly string[] Outcomes = ["ok", "client_error", "server_error"];

    private readonly Scope _buckets;
    private readonly Scope _accounts;
    private readonly Counts _all = new();

    public TrafficMetrics(Meter meter, int namesMax, TimeProvider time)
    {
        (_buckets, _accounts) = (new Scope("bucket", namesMax, time), new Scope("account", namesMax, time));
        meter.CreateObservableCounter(
            "ambry.gateway.traffic.requests",
            () => Observe().SelectMany(row => Outcomes.Select((outcome, index) =>
                new Measurement<long>(row.Counts.Requests[index], [.. row.Tags, new("outcome", outcome)]))),
            "{request}",
            "S3 requests to a bucket, or by an account");
        meter.CreateObservableCounter(
            "ambry.gateway.traffic.received",
            () => Observe().Select(row => new Measurement<long>(row.Counts.BytesIn, row.Tags)),
            "By",
            "Request bodies to a bucket, or from an account");
        meter.CreateObservableCounter(
            "ambry.gateway.traffic.sent",
            () => Observe().Select(row => new Measurement<long>(row.Counts.BytesOut, row.Tags)),
            "By",
            "Response bodies from a bucket, or to an account");
        meter.CreateObservableCounter("ambry.gateway.received", () => _all.BytesIn, "By", "Bodies of all S3 requests");
        meter.CreateObservableCounter("ambry.gateway.sent", () => _all.BytesOut, "By", "Bodies of all S3 responses");
    }

    public void Add(string? bucket, string? account, int status, long bytesIn, long bytesOut)
    {
        var outcome = status < 400 ? 0 : status < 500 ? 1 : 2;
        _all.Add(outcome, bytesIn, bytesOut);
        _buckets.Find(bucket)?.Add(outcome, bytesIn, bytesOut);
        _accounts.Find(account)?.Add(outcome, bytesIn, bytesOut);
    }

    private IEnumerable<Row> Observe() => _buckets.Observe().Concat(_accounts.Observe());

    private sealed record Row(Counts Counts, KeyValuePair<string, object?>[] Tags);

    /// <summary>The counters of one kind of name. <c>_gate</c> guards additions and removals.</summary>
    private sealed class Scope(string scope, int namesMax, TimeProvider time)
    {
        private readonly ConcurrentDictionary<string, Counts> _named = new(StringComparer.Ordinal);
        private readonly Counts _others = new();
        private readonly Lock _gate = new();
        private volatile int _count;
        private long _sweptAt = time.GetTimestamp();

        public Counts? Find(string? name) => name is null || namesMax == 0 ? null
            : _named.TryGetValue(name, out var counts) ? counts
            : _count >= namesMax ? _others
            : Admit(name);

        public IEnumerable<Row> Observe()
        {
            RemoveIdle();
            return _named.Append(new(AccessTotal.Others, _others))
                .Where(pair => pair.Value.Requests.Sum() > 0)
                .Select(pair => new Row(pair.Value, [new("scope", scope), new("name", pair.Key)]));
        }

        private Counts Admit(string name)
        {
            lock (_gate)
            {
                if (_count < namesMax && _named.TryAdd(name, new Counts()))
                {
                    _count++;
                }

                return _named.GetValueOrDefault(name, _others);
            }
        }

        private void RemoveIdle()
        {
            lock (_gate)
            {
                if (_count < namesMax || time.GetElapsedTime(_sweptAt) < IdleLimit)
                {
                    return;
                }

                _sweptAt = time.GetTimestamp();
                foreach (var (name, counts) in _named)
                {
                    var total = counts.Requests.Sum();
                    if (total == counts.RequestsAtSweep && _named.TryRemove(name, out _))
                    {
                        _count--;
                    }

                    counts.RequestsAtSweep = total;
                }
            }
        }
    }

    private sealed class Counts
    {
        private long _bytesIn;
        private long _bytesOut;

        public long[] Requests { get; } = new long[Outcomes.Length];

        public long RequestsAtSweep { get; set; }

        public long BytesIn => Volatile.Read(ref _bytesIn);

        public long BytesOut => Volatile.Read(ref _bytesOut);

        public void Add(int outcome, long bytesIn, long bytesOut)
        {
            Interlocked.Increment(ref Requests[outcome]);
            Interlocked.Add(ref _bytesOut, bytesOut);
            if (bytesIn > 0)
            {
                Interlocked.Add(ref _bytesIn, bytesIn);
            }
        }
    }
}
