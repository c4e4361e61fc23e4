using System.Diagnostics.Metrics;

namespace Ambry.Import;

/// <summary>The metrics of imports and fall-backs. docs/metrics.md lists the instruments. Thread safe.</summary>
internal sealed class ImportMetrics(Meter meter)
{
    public const string MeterName = "Ambry.Import";

    private readonly Counter<long> _versions = meter.CreateCounter<long>(
        "ambry.import.versions", "{version}", "Versions that imports copied, or failed to copy");

    private readonly Counter<long> _bytes = meter.CreateCounter<long>(
        "ambry.import.bytes", "By", "Content that imports read from their sources");

    private readonly Counter<long> _fallbacks = meter.CreateCounter<long>(
        "ambry.import.fallbacks", "{request}", "Look-ups and listings that fell back to a source, by outcome");

    public void Copied(bool isDone) => _versions.Add(1, Outcome(isDone));

    public void Read(int bytes) => _bytes.Add(bytes);

    public void FellBack(bool isDone) => _fallbacks.Add(1, Outcome(isDone));

    private static KeyValuePair<string, object?> Outcome(bool isDone) => new("outcome", isDone ? "done" : "failed");
}
