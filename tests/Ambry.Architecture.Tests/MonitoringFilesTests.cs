using System.Text.RegularExpressions;
using Ambry.Admin.Metrics;
using Shouldly;
using Xunit;

namespace Ambry.Architecture.Tests;

/// <summary>A query for a misspelt or removed metric returns nothing, so its alert would never fire.</summary>
public sealed partial class MonitoringFilesTests
{
    [Theory]
    [InlineData("tools/monitoring/alerts.yml")]
    [InlineData("tools/monitoring/dashboard.json")]
    [InlineData("docs/monitoring.md")]
    public async Task Every_metric_that_a_file_names_is_exported(string file)
    {
        using var text = new MetricsText();
        await using var instruments = await MeasuredInstruments.CollectAsync();
        var exported = text.Render().Split('\n')
            .Where(line => line.StartsWith("# TYPE ", StringComparison.Ordinal))
            .Select(line => line.Split(' '))
            .SelectMany(type => SeriesOf(type[2], type[3]));

        var named = MetricName().Matches(await File.ReadAllTextAsync(Path.Combine(Repository.Root, file)));

        named.ShouldNotBeEmpty();
        named.Select(match => match.Value).Except(exported).ShouldBeEmpty();
    }

    private static string[] SeriesOf(string name, string kind) =>
        kind == "histogram" ? [$"{name}_bucket", $"{name}_sum", $"{name}_count"] : [name];

    [GeneratedRegex(@"\b(ambry|dotnet)_\w*[a-z]\b")]
    private static partial Regex MetricName();
}
