using Ambry.Integration.Tests.Minio;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Shapes;

/// <summary>Six machines, so that the gateways take their metrics from the leader of the system shard.</summary>
[Collection(nameof(AloneCollection))]
[Trait("Form", "Long")]
public sealed class SharedSurveyTests
{
    private const string Metrics = "/minio/v2/metrics/cluster";
    private const long Year2100 = 4_102_444_800;

    [Fact]
    public async Task Without_a_leader_every_gateway_reports_the_outage_and_then_its_end()
    {
        await using var store =
            new ShapedStore(Shape.Urls, disks: 1, machines: 6) { Patience = TimeSpan.FromMinutes(3) };
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.DefaultRequestHeaders.Add(
            "Authorization",
            MetricsTokenTests.Bearer(AmbryProcess.AccessKey, AmbryProcess.SecretKey, "prometheus", Year2100));
        StoreMachine[] stopped = [.. store.Machines.Take(4)];
        await store.StartAsync();
        await UntilAllReportAsync(isAvailable: true, offline: 0);

        await Task.WhenAll(stopped.Select(machine => machine.StopAsync()));
        await UntilAllReportAsync(isAvailable: false, offline: 4);

        await store.StartAsync(stopped);
        await UntilAllReportAsync(isAvailable: true, offline: 0);

        async Task UntilAllReportAsync(bool isAvailable, int offline)
        {
            foreach (StoreMachine machine in store.Machines.Where(machine => machine.IsRunning))
            {
                await store.UntilAsync(
                    async () => Scrape.Parse(await http.GetStringAsync(machine.Url + Metrics)) is var series
                        && Has(series, "minio_cluster_health_erasure_set_tolerance", disks => disks >= 0 == isAvailable)
                        && Has(series, "minio_cluster_nodes_offline_total", nodes => nodes == offline),
                    $"{machine.Url} does not report {offline} offline machines and their tolerance");
            }
        }
    }

    private static bool Has(Dictionary<string, double> series, string name, Func<double, bool> holds) =>
        series.Any(one => one.Key.StartsWith(name, StringComparison.Ordinal) && holds(one.Value));
}
