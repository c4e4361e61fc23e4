using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Minio;

public sealed class MinioRoutesTests(MinioStore store) : IClassFixture<MinioStore>
{
    [Fact]
    public async Task A_scrape_has_minios_series_with_true_values()
    {
        await store.SucceedAsync("mb s3/measured/folder");
        using var http = new HttpClient();
        http.DefaultRequestHeaders.Add(
            "Authorization",
            MetricsTokenTests.Bearer(AmbryProcess.AccessKey, AmbryProcess.SecretKey, "prometheus", uint.MaxValue));

        string text = await http.GetStringAsync($"{store.Ambry.Endpoint}/minio/v2/metrics/cluster");

        string server = $"server=\"127.0.0.1:{store.Ambry.Port}\"";
        text.ShouldContain($"minio_cluster_drive_online_total{{{server}}} 1\n");
        text.ShouldContain($"minio_cluster_health_erasure_set_status{{pool=\"0\",{server},set=\"0\"}} 1\n");
        text.ShouldContain($"minio_s3_requests_total{{api=\"putbucket\",{server}}} 1\n");
        text.ShouldNotContain("minio_bucket_");
    }

    [Fact]
    public async Task A_browser_is_led_to_the_console_if_it_can_reach_it()
    {
        using var http = new HttpClient();
        http.DefaultRequestHeaders.UserAgent.ParseAdd("Mozilla/5.0");

        (await http.GetStringAsync(store.Ambry.Endpoint)).ShouldContain("<html");

        http.DefaultRequestHeaders.Host = "store.test";
        using HttpResponseMessage remote = await http.GetAsync(store.Ambry.Endpoint);
        (await remote.Content.ReadAsStringAsync()).ShouldContain("--console-address");
    }
}
