using Ambry.Admin;
using Ambry.Admin.Metrics;
using Ambry.Admin.Observation;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Minio;

public sealed class MinioHealthTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-health-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_gateway_that_has_withdrawn_its_tolerance_does_not_call_the_store_healthy()
    {
        using var metrics = new MetricsText();
        await using var server = new TestNode(DevDefaults.For(_folder, settings =>
            settings.SetDefault(S3Settings.Listen, new ListenAddress("127.0.0.1", FreePorts.Next()))));
        await server.StartAsync();
        var view = new ProcessView(new ReadinessState(), metrics, TimeProvider.System) { Opened = server.Node };
        ClusterObserver observer = (view.Monitor = server.Node.StartMonitor(view)).Observer;
        await Poll.UntilAsync(() => Task.FromResult(IsKnown()), TestNode.Limit, "no survey");
        (await ReadHealthAsync()).ShouldBe([1]);

        // The worker may survey again at any moment.
        double[] health;
        do
        {
            observer.Use(tolerance: null);
            health = await ReadHealthAsync();
        }
        while (IsKnown());

        health.ShouldBeEmpty();

        bool IsKnown() => observer.Figures.Tolerance.Value is not null;

        async Task<double[]> ReadHealthAsync() =>
        [
            .. Scrape.Parse(await new MinioMetrics(view, "here:9000").RenderAsync("/v2/metrics/cluster", default))
                .Where(series => series.Key.StartsWith("minio_cluster_health_status", StringComparison.Ordinal))
                .Select(series => series.Value),
        ];
    }
}
