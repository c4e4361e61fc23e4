using System.Diagnostics.Metrics;

namespace Ambry.Gateway.Scanning;

/// <summary>Metrics of the upload checks. Thread safe.</summary>
internal sealed class ScanMetrics(Meter meter)
{
    public const string MeterName = "Ambry.Gateway";

    private readonly Counter<long> _scans = meter.CreateCounter<long>(
        "ambry.gateway.scans", "{scan}", "Upload checks: Clean, Rejected, TooLarge, Unavailable, Busy or Interrupted");

    private readonly Histogram<double> _wait = meter.CreateHistogram<double>(
        "ambry.gateway.scan.wait", "s", "Time from the last byte of checked content to the scanner's verdict");

    public void Count(string scanner, ScanOutcome outcome, bool isAccepted) => Add(1, scanner, outcome, isAccepted);

    /// <summary>Starts the series that an alert watches at 0, so that the first fault is an increase.</summary>
    public void Announce(string scanner)
    {
        Add(0, scanner, ScanOutcome.Unavailable, isAccepted: false);
        Add(0, scanner, ScanOutcome.Unavailable, isAccepted: true);
    }

    public void Watch(Func<IEnumerable<(string Scanner, bool IsBroken)>> read) => meter.CreateObservableGauge(
        "ambry.gateway.scanner.broken",
        () => read().Select(one =>
            new Measurement<long>(one.IsBroken ? 1 : 0, new KeyValuePair<string, object?>("scanner", one.Scanner))),
        "{scanner}",
        "1 while a scanner passes the EICAR test file");

    public void Waited(string scanner, TimeSpan wait) =>
        _wait.Record(wait.TotalSeconds, new KeyValuePair<string, object?>("scanner", scanner));

    private void Add(int count, string scanner, ScanOutcome outcome, bool isAccepted) => _scans.Add(
        count,
        new("scanner", scanner),
        new("outcome", outcome.ToString()),
        new("action", isAccepted ? "accepted" : "refused"));
}
