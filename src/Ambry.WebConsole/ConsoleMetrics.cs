using System.Diagnostics.Metrics;

namespace Ambry.WebConsole;

/// <summary>The console's own instruments. Its S3 and IAM calls count as the gateway's. Thread safe.</summary>
internal sealed class ConsoleMetrics
{
    public const string MeterName = "Ambry.Console";

    private readonly Counter<long> _signIns;

    public ConsoleMetrics(Meter meter, Func<long> sessions)
    {
        _signIns = meter.CreateCounter<long>(
            "ambry.console.sign_ins", "{attempt}", "Sign-ins to the console: accepted, refused or limited.");
        meter.CreateObservableGauge("ambry.console.sessions", sessions, "{session}", "Sessions of the console.");
    }

    public void CountSignIn(string result) => _signIns.Add(1, new KeyValuePair<string, object?>("result", result));
}
