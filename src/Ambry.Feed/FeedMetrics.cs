using System.Diagnostics.Metrics;

namespace Ambry.Feed;

/// <summary>The metrics of the feed and its targets. docs/metrics.md lists the instruments. Thread safe.</summary>
internal sealed class FeedMetrics
{
    public const string MeterName = "Ambry.Feed";

    private readonly Counter<long> _deliveries;
    private readonly Counter<long> _bytes;
    private readonly Counter<long> _purgeRequests;
    private readonly Counter<long> _purgeNames;
    private volatile FeedSurvey? _survey;
    private volatile Measurement<long>[] _deniedRules = [];

    public FeedMetrics(Meter meter, TimeProvider time)
    {
        _deliveries = meter.CreateCounter<long>(
            "ambry.feed.deliveries", "{attempt}", "Attempts to send an event or a version to a target, by outcome");
        _bytes = meter.CreateCounter<long>("ambry.feed.replicated", "By", "Content that bucket replication has sent");
        _purgeRequests = meter.CreateCounter<long>(
            "ambry.feed.purge.requests", "{request}", "Requests to the purge API of a CDN, by outcome");
        _purgeNames = meter.CreateCounter<long>(
            "ambry.feed.purge.names", "{name}", "URLs, paths and keys in the requests to a CDN, by outcome");
        meter.CreateObservableGauge(
            "ambry.feed.size",
            () => _survey is { } survey
                ? [new Measurement<long>(survey.All.StoredBytes)]
                : Array.Empty<Measurement<long>>(),
            "By",
            "The size of the change feed of the whole store");
        meter.CreateObservableGauge(
            "ambry.feed.denied_rules",
            () => _deniedRules,
            "{rule}",
            "Replication rules that keep running although their authors may lack the rights for them");
        Gauge("ambry.feed.backlog", "{record}", "Records that a target has not passed", one => one.Backlog.Records);
        Gauge(
            "ambry.feed.lag",
            "s",
            "The age of the oldest record that a target has not passed",
            one => Math.Max(0, (time.GetUtcNow() - one.Backlog.Oldest)?.TotalSeconds ?? 0));
        Gauge(
            "ambry.feed.backlog.fill",
            null,
            "A target's backlog as a share of feed.bytesMax, in its worst shard; at 1 it loses records",
            one => one.Fill);
        Gauge("ambry.feed.overruns", "{overrun}", "How often the feed has overtaken a target", one => one.Overruns);
        Gauge("ambry.feed.retrying", "{item}", "Items that have failed and are tried again", one => one.Retrying);
        Gauge(
            "ambry.feed.set_aside",
            "{item}",
            "A target's dead letters, up to 1,000, or its keys with failed versions",
            one => one.SetAside);

        void Gauge(string name, string? unit, string description, Func<ReaderSurvey, double> read) =>
            meter.CreateObservableGauge(
                name,
                () => (_survey?.Readers ?? []).Select(one => new Measurement<double>(read(one), Target(one.Name))),
                unit,
                description);
    }

    public void Reviewed(int deniedRules) => _deniedRules = [new(deniedRules)];

    public void Publish(FeedSurvey survey) => _survey = survey;

    /// <param name="outcome">sent, failed, rejected or skipped.</param>
    public void Attempted(string target, string outcome) => _deliveries.Add(1, Target(target), new("outcome", outcome));

    /// <summary>Starts the target's count of rejections at zero, so that an alert sees the first one.</summary>
    public void Started(string target) => _deliveries.Add(0, Target(target), new("outcome", "rejected"));

    public void Replicated(string target, long bytes) => _bytes.Add(bytes, Target(target));

    /// <param name="outcome">confirmed, throttled, refused or failed.</param>
    public void Purged(string target, string outcome, int names)
    {
        _purgeRequests.Add(1, Target(target), new("outcome", outcome));
        _purgeNames.Add(names, Target(target), new("outcome", outcome));
    }

    private static KeyValuePair<string, object?> Target(string name) => new("target", name);
}
