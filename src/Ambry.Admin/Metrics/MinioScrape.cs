using System.Text;

namespace Ambry.Admin.Metrics;

/// <summary>
/// Collects the samples of one of MinIO's metrics paths. As at MinIO, a path has only its own series, so that several
/// jobs do not count them twice. Not thread safe.
/// </summary>
/// <param name="path">After "/minio".</param>
/// <param name="server">The label of this process.</param>
internal sealed class MinioScrape(string path, string server)
{
    private const string Version3 = "/metrics/v3";

    private readonly SortedDictionary<string, StringBuilder> _families = new(StringComparer.Ordinal);

    /// <summary>In version 3, a path is the beginning of its names. Null in version 2.</summary>
    private readonly string? _start = path.StartsWith(Version3, StringComparison.Ordinal)
        ? $"{path[Version3.Length..].TrimEnd('/')}/"[1..].Replace('/', '_').Replace('-', '_')
        : null;

    private readonly string _group = path == "/prometheus/metrics" ? "cluster" : path.Split('/')[^1];

    public string Server => server;

    public bool IsVersion3 => _start is not null;

    /// <summary>The bucket of a path like /metrics/v3/bucket/api/NAME; null for the other paths.</summary>
    public string? Bucket { get; } = path.Split('/') is [_, _, "v3", "bucket", "api", var name, ..] ? name : null;

    /// <summary>Whether the path has any series of these groups, or any whose name begins in this way.</summary>
    public bool Wants(string groups, string start) => _start is null
        ? groups.Split(' ').Contains(_group)
        : Has(start) || _start.StartsWith(start, StringComparison.Ordinal);

    /// <summary>Returns the writer of the samples that have these labels.</summary>
    /// <param name="groups">The paths of version 2 that have them, separated by blanks.</param>
    public Samples In(string groups, params (string Name, object Value)[] labels) =>
        new(this, groups.Split(' ').Contains(_group), labels);

    public override string ToString() => string.Concat(_families.Values);

    private bool Has(string name) =>
        name.StartsWith(Bucket is null ? _start! : "bucket_api_", StringComparison.Ordinal);

    private void Add(string name, string type, double value, (string Name, object Value)[] labels)
    {
        if (!_families.TryGetValue(name, out StringBuilder? text))
        {
            _families[name] = text = new($"# HELP minio_{name} As at MinIO\n# TYPE minio_{name} {type}\n");
        }

        bool isOfAll = IsVersion3 && name.StartsWith("cluster_", StringComparison.Ordinal);
        string[] pairs =
        [
            .. (isOfAll ? labels : [.. labels, ("server", server)]).DistinctBy(label => label.Name)
                .Select(label => $"{label.Name}=\"{MetricSeries.Escape(label.Value)}\"").Order(StringComparer.Ordinal),
        ];
        text.Append("minio_").Append(name).Append(pairs is [] ? "" : $"{{{string.Join(',', pairs)}}}")
            .Append(' ').Append(MetricsText.Number(value)).Append('\n');
    }

    /// <summary>Each sample has a name for version 2 and one for version 3. A null leaves the sample out.</summary>
    public sealed class Samples(MinioScrape scrape, bool isInGroup, (string Name, object Value)[] labels)
    {
        public Samples Gauge(string? name2, string? name3, double? value) => Add(name2, name3, "gauge", value);

        public Samples Counter(string? name2, string? name3, double? value) => Add(name2, name3, "counter", value);

        private Samples Add(string? name2, string? name3, string type, double? value)
        {
            if ((scrape.IsVersion3 ? name3 : name2) is { } name && value is { } known
                && (scrape.IsVersion3 ? scrape.Has(name) : isInGroup))
            {
                scrape.Add(name, type, known, labels);
            }

            return this;
        }
    }
}
