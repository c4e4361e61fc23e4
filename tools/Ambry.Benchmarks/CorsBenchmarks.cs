using Ambry.S3.CrossOrigin;
using BenchmarkDotNet.Attributes;

namespace Ambry.Benchmarks;

/// <summary>The costliest preflight: 7,000 header names against as many patterns as a document holds.</summary>
public class CorsBenchmarks
{
    private readonly string _names =
        string.Join(',', Enumerable.Range(0, 7_000).Select(number => $"n{number % CorsRequest.HeadersMax}"));

    private readonly CorsConfiguration _rules = new(
        [new CorsRule(["*"], ["GET"]) { Headers = [.. Enumerable.Range(0, 1_600).Select(n => $"x-{n}-*"), "n*"] }]);

    [Benchmark]
    public int LargestPreflight() => _rules.Find(CorsRequest.Read("a", "GET", _names, "OPTIONS")!) is null ? 0 : 1;
}
