using System.Text.Json.Serialization;
using Ambry.Bench.Engine;

namespace Ambry.Bench.S3;

/// <summary>One round of a load.</summary>
/// <param name="Processor">Server CPU time per request, in microseconds.</param>
/// <param name="Allocated">Bytes allocated per request; 0 when not measured.</param>
/// <param name="Resident">The server's resident memory at the end, in MiB.</param>
/// <param name="NodeProcessor">The same as <paramref name="Processor"/> for the nodes behind a gateway.</param>
internal sealed record LoadSample(
    WrkResult Result, double Processor, double Allocated, double Resident, double NodeProcessor);

/// <summary>One load on one server: the median of one sample per round.</summary>
internal sealed record LoadRow(string Load, string Server, int Connections)
{
    public const string Head =
        "| Load | Server | Connections | /s | p50 ms | p99 ms | p99.9 ms | Processor µs a request "
        + "| Allocated bytes a request | Resident MiB "
        + "| Errors |\n"
        + "|---|---|---:|---:|---:|---:|---:|---:|---:|---:|---:|";

    public List<LoadSample> Samples { get; } = [];

    [JsonIgnore]
    public double PerSecond => Median(sample => sample.Result.PerSecond);

    [JsonIgnore]
    public double P50 => Median(sample => sample.Result.Median);

    [JsonIgnore]
    public double P99 => Median(sample => sample.Result.P99);

    /// <summary>As a line of a Markdown table.</summary>
    public override string ToString() =>
        $"| {Load} | {Server} | {Connections} | {Figure.Show(PerSecond)} | {P50:F2} | {P99:F2} "
        + $"| {Median(sample => sample.Result.P999):F2} | {Figure.Show(Median(sample => sample.Processor))} "
        + $"| {Figure.Show(Median(sample => sample.Allocated))} "
        + $"| {Figure.Show(Median(sample => sample.Resident))} | {Samples.Sum(sample => sample.Result.Errors)} |";

    private double Median(Func<LoadSample, double> of) => new Figure("", "", "", [.. Samples.Select(of)], null).Median;
}
