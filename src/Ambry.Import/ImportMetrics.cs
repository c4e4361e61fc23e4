using System.Diagnostics.Metrics;

namespace Ambry.Import;

/// <summary>The metrics of imports and fall-backs. docs/metrics.md lists the instruments. Thread safe.</summary>
internal sealed class ImportMetrics
{
    public const string MeterName = "Ambry.Import";

    private readonly Counter<long> _versions;
    private readonly Counter<long> _bytes;
    private readonly Counter<long> _fallbacks;
    private readonly Counter<long> _findings;
    private readonly Counter<long> _rereads;
    private readonly Counter<long> _freed;
    private long _problems;
    private long _misread;

    public ImportMetrics(Meter meter)
    {
        _versions = meter.CreateCounter<long>(
            "ambry.import.versions", "{version}", "Versions that imports copied, or failed to copy");
        _bytes = meter.CreateCounter<long>("ambry.import.bytes", "By", "Content that imports read from their sources");
        _fallbacks = meter.CreateCounter<long>(
            "ambry.import.fallbacks", "{request}", "Look-ups and listings that fell back to a source, by outcome");
        _findings = meter.CreateCounter<long>(
            "ambry.import.findings", "{finding}", "Problems and other differences that imports reported, by counter");
        _rereads = meter.CreateCounter<long>(
            "ambry.import.rereads", "{read}", "Reads that were repeated because no digest confirmed their content");
        _freed = meter.CreateCounter<long>(
            "ambry.import.freed", "By", "Content that was removed from MinIO's drives after its comparison");
        meter.CreateObservableGauge(
            "ambry.import.problems",
            () => Volatile.Read(ref _problems),
            "{problem}",
            "Problems of the last jobs of incomplete imports");
        meter.CreateObservableGauge(
            "ambry.import.misread",
            () => Volatile.Read(ref _misread),
            "{version}",
            "Versions that release 0.4.0 misread from MinIO's drives, and that are not repaired");
    }

    public void Copied(bool isDone) => _versions.Add(1, Outcome(isDone));

    public void Read(int bytes) => _bytes.Add(bytes);

    public void Freed(long bytes) => _freed.Add(bytes);

    public void Reread() => _rereads.Add(1);

    public void FellBack(bool isDone) => _fallbacks.Add(1, Outcome(isDone));

    /// <param name="counter">One of <see cref="ImportCounters"/>.</param>
    public void Found(string counter) => _findings.Add(1, new KeyValuePair<string, object?>("kind", counter));

    public void Publish(IEnumerable<ImportDefinition> imports) =>
        Volatile.Write(ref _problems, imports.Sum(import => import.ProblemCount));

    public void PublishMisread(long versions) => Volatile.Write(ref _misread, versions);

    private static KeyValuePair<string, object?> Outcome(bool isDone) => new("outcome", isDone ? "done" : "failed");
}
