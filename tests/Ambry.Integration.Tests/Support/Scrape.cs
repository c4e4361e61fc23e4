using System.Globalization;

namespace Ambry.Integration.Tests.Support;

internal static class Scrape
{
    /// <summary>The values of a /metrics answer by series. Fails when a series occurs twice.</summary>
    public static Dictionary<string, double> Parse(string text)
    {
        var series = new Dictionary<string, double>();
        foreach (string line in text.Split('\n').Where(line => line is [not '#', ..]))
        {
            int blank = line.LastIndexOf(' ');
            series.TryAdd(line[..blank], double.Parse(line.AsSpan(blank), CultureInfo.InvariantCulture))
                .ShouldBeTrue($"{line[..blank]} occurs twice");
        }

        return series;
    }
}
