using System.Net;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Minio;

namespace Ambry.SystemTests.Minio;

public sealed class ComposeTests(ComposeService service) : IClassFixture<ComposeService>
{
    private const string Metrics = "/minio/v2/metrics/cluster";
    private const long Year2100 = 4_102_444_800;

    [SkippableFact]
    public async Task The_health_check_of_the_file_passes()
    {
        Skip.IfNot(File.Exists("/usr/bin/curl"), "curl is not installed");
        (await service.CheckHealthAsync()).ShouldBe(0);
    }

    [Fact]
    public void The_start_names_what_is_unsafe_or_has_no_effect()
    {
        string output = service.Ambry.Output.ToString();
        output.ShouldContain("access key minioadmin has fewer than 16 characters");
        output.ShouldContain("MINIO_NOTIFY_WEBHOOK_ENABLE_PRIMARY has no effect: endpoint is required");
        output.ShouldNotContain("MINIO_UPDATE");
    }

    [Theory]
    [InlineData("/minio/health/ready", HttpStatusCode.OK)]
    [InlineData("/minio/health/cluster", HttpStatusCode.OK)]
    [InlineData("/minio/health/cluster/read", HttpStatusCode.OK)]
    [InlineData("/minio/health/cluster?maintenance=true", HttpStatusCode.PreconditionFailed)]
    [InlineData("/minio/health/other", HttpStatusCode.NotFound)]
    [InlineData("/minio/metrics/v3/api/requests", HttpStatusCode.Forbidden)]
    [InlineData(Metrics, HttpStatusCode.Forbidden)]
    public async Task Unsigned_probes_get_the_status_that_minio_gives(string path, HttpStatusCode status)
    {
        (await service.Http.GetAsync(path)).StatusCode.ShouldBe(status);
        (await service.Http.SendAsync(new HttpRequestMessage(HttpMethod.Head, path))).StatusCode.ShouldBe(status);
    }

    [Theory]
    [InlineData("uploads", false, false)]
    [InlineData("assets", true, false)]
    [InlineData("inbox", false, true)]
    [InlineData("minio", true, true)]
    public async Task Default_buckets_have_their_anonymous_access(string bucket, bool mayRead, bool mayWrite)
    {
        await PutAsync(bucket, "file", "content");

        (await service.Http.GetAsync($"/{bucket}/file")).IsSuccessStatusCode.ShouldBe(mayRead);
        (await service.Http.PutAsync($"/{bucket}/new", new StringContent("x"))).IsSuccessStatusCode.ShouldBe(mayWrite);
    }

    [Fact]
    public async Task A_bucket_named_minio_keeps_the_keys_that_look_like_probes()
    {
        using var s3 = service.Connect();
        await PutAsync("minio", "health/live", "stored");

        using var signed = await s3.GetObjectAsync("minio", "health/live");
        string url = await s3.GetPreSignedURLAsync(new GetPreSignedUrlRequest
        {
            BucketName = "minio",
            Key = "health/live",
            Protocol = Amazon.S3.Protocol.HTTP,
            Expires = DateTime.UtcNow.AddHours(1),
        });

        (await new StreamReader(signed.ResponseStream).ReadToEndAsync()).ShouldBe("stored");
        (await service.Http.GetStringAsync(url)).ShouldBe("stored");
        (await service.Http.GetStringAsync("/minio/health/live")).ShouldBe("live\n");
    }

    [Theory]
    [InlineData("assets.example.test", "/minio/health/live")]
    [InlineData("files.example.test", "/assets/minio/health/live")]
    public async Task Subdomains_are_buckets_except_for_the_servers_own_name(string host, string path)
    {
        await PutAsync("assets", "minio/health/live", "stored");
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { Host = host } };

        (await (await service.Http.SendAsync(request)).Content.ReadAsStringAsync()).ShouldBe("stored");
    }

    [Fact]
    public async Task Without_a_configured_region_clients_may_sign_for_any()
    {
        using var s3 = service.Connect("eu-central-1");

        await s3.PutBucketAsync(new PutBucketRequest { BucketName = "far", BucketRegionName = "eu-central-1" });
        await s3.PutObjectAsync(new PutObjectRequest { BucketName = "far", Key = "key", ContentBody = "chunks" });

        (await s3.GetObjectMetadataAsync("far", "key")).ContentLength.ShouldBe(6);
    }

    [Theory]
    [InlineData(ComposeService.Key, ComposeService.Key, "prometheus", Year2100, true)]
    [InlineData("another-secret", ComposeService.Key, "prometheus", Year2100, false)]
    [InlineData(ComposeService.Key, "another-user", "prometheus", Year2100, false)]
    [InlineData(ComposeService.Key, ComposeService.Key, "another-issuer", Year2100, false)]
    [InlineData(ComposeService.Key, ComposeService.Key, "prometheus", 1, false)]
    public async Task Metrics_need_a_current_token_of_the_root_keys(
        string secret, string user, string issuer, long expiry, bool isAllowed)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Metrics);
        request.Headers.Add("Authorization", MetricsTokenTests.Bearer(user, secret, issuer, expiry));

        using var response = await service.Http.SendAsync(request);

        response.StatusCode.ShouldBe(isAllowed ? HttpStatusCode.OK : HttpStatusCode.Forbidden);
        (await response.Content.ReadAsStringAsync()).Contains("ambry_ready 1").ShouldBe(isAllowed);
    }

    [Fact]
    public async Task The_admin_api_needs_its_token_also_on_the_loopback()
    {
        string url = $"{service.Ambry.AdminEndpoint}/metrics";
        string token = await File.ReadAllTextAsync(Path.Combine(service.Ambry.DataFolder, "admin-token"));
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.Add("Authorization", $"Bearer {token.Trim()}");

        (await service.Http.GetAsync(url)).StatusCode.ShouldBe(HttpStatusCode.Unauthorized);
        (await service.Http.SendAsync(request)).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    private async Task PutAsync(string bucket, string key, string content)
    {
        using var s3 = service.Connect();
        await s3.PutObjectAsync(new PutObjectRequest { BucketName = bucket, Key = key, ContentBody = content });
    }
}
