using System.Diagnostics.Metrics;
using Ambry.Sites.Checks;

namespace Ambry.Sites;

/// <summary>The metrics of a site. docs/metrics.md lists the instruments. Thread safe.</summary>
public sealed class SiteMetrics
{
    public const string MeterName = "Ambry.Sites";

    private readonly Counter<long> _merges;
    private readonly Counter<long> _bytes;
    private readonly Counter<long> _reads;
    private volatile SiteReport? _report;

    public SiteMetrics(Meter meter, TimeProvider time)
    {
        _merges = meter.CreateCounter<long>(
            "ambry.site.merges",
            "{merge}",
            "Versions, attributes and tombstones that this site has merged from a peer");
        _bytes = meter.CreateCounter<long>("ambry.site.received", "By", "Content that this site has read from a peer");
        _reads = meter.CreateCounter<long>(
            "ambry.site.reads", "{read}", "Reads that missed here and asked the peers: found, missed or unanswered");
        Observe(meter, time);
    }

    internal void Publish(SiteReport report) => _report = report;

    internal void Merged(string peer, string kind) => _merges.Add(1, Peer(peer), new("kind", kind));

    internal void Received(string peer, long bytes) => _bytes.Add(bytes, Peer(peer));

    internal void Asked(string outcome) => _reads.Add(1, new KeyValuePair<string, object?>("outcome", outcome));

    private static KeyValuePair<string, object?> Peer(string name) => new("peer", name);

    private void Observe(Meter meter, TimeProvider time)
    {
        Gauge(
            "ambry.site.at_risk.age",
            "s",
            "The age of the oldest change that would be lost if this site died now",
            report => AgeOf(report.AtRisk.Oldest));
        Gauge(
            "ambry.site.at_risk.size",
            "By",
            "The content that would be lost if this site died now",
            report => report.AtRisk.SizeBytes);
        Gauge(
            "ambry.site.restoring",
            null,
            "1 while a restored site refuses writes",
            report => report.RestoredFrom is null ? 0 : 1);
        OfPeers("ambry.site.lag", "s", "The age of the oldest change that a peer lacks", one => AgeOf(one.LacksSince));
        OfPeers("ambry.site.failed", "{version}", "A peer's versions that cannot be merged", one => one.FailedCount);
        OfPeers("ambry.site.skipped", "{version}", "A peer's versions that were given up", one => one.SkippedCount);
        OfPeers("ambry.site.notes", "{note}", "Buckets and settings that differ from a peer's", one => one.Notes.Count);
        OfPeers(
            "ambry.site.comparing",
            null,
            "1 during a first copy or another comparison with a peer, in either direction",
            one => one.IsComparing || one.ComparesAt is not null ? 1 : 0);
        OfPeers("ambry.site.clock_skew", "s", "How far a peer's clock is ahead", one => one.Skew?.TotalSeconds ?? 0);
        OfPeers("ambry.site.faulty", null, "1 while this site cannot follow a peer", one => one.Fault is null ? 0 : 1);

        double AgeOf(DateTimeOffset? oldest) => Math.Max(0, (time.GetUtcNow() - oldest)?.TotalSeconds ?? 0);

        void Gauge(string name, string? unit, string description, Func<SiteReport, double> read) =>
            meter.CreateObservableGauge(
                name,
                () => _report is { } report
                    ? [new Measurement<double>(read(report))]
                    : Array.Empty<Measurement<double>>(),
                unit,
                description);

        void OfPeers(string name, string? unit, string description, Func<PeerReport, double> read) =>
            meter.CreateObservableGauge(
                name,
                () => (_report?.Peers ?? []).Select(one => new Measurement<double>(read(one), Peer(one.Name))),
                unit,
                description);
    }
}
