using System.Net;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Support;
using static Ambry.Integration.Tests.Support.Programs;

namespace Ambry.SystemTests.Cluster;

/// <summary>Two data nodes with a gateway, and a metadata replica of its own that loses everything.</summary>
[Collection(OwnClusterCollection.Name)]
[Trait("Form", "Long")]
public sealed class MetadataLossTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-loss-").FullName;
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly int[] _ports = [.. Enumerable.Range(0, 3).Select(_ => FreePorts.Next())];
    private readonly string _s3 = $"127.0.0.1:{FreePorts.Next()}";
    private readonly string _handles = $"127.0.0.1:{FreePorts.Next()}";
    private readonly ServerProcess[] _processes;

    public MetadataLossTests() => _processes =
        [new("gateway", _folder, _client), new("data", _folder, _client), new("member", _folder, _client)];

    private string Map => Path.Combine(_folder, "cluster-map.json");

    private ServerProcess Member => _processes[2];

    public Task InitializeAsync() => ControlAsync(
        "cluster", "init", "--out", Map, "--name", "loss", "--replicas", "1", "--partitions", "4",
        "--partition-capacity", "512MiB", "--dc", "dc1=1",
        "--node", $"dc1/rack1/127.0.0.1:{_ports[0]},admin={_processes[0].AdminPort},disk=disk0:4GiB",
        "--node", $"dc1/rack2/127.0.0.1:{_ports[1]},admin={_processes[1].AdminPort},disk=disk0:4GiB")
        .ShouldExitAsync(0);

    public async Task DisposeAsync()
    {
        foreach (ServerProcess process in _processes)
        {
            await process.DisposeAsync();
        }

        _client.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task The_newest_backup_is_restored_from_the_data_nodes_alone()
    {
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(AmbryProcess.AccessKey, AmbryProcess.SecretKey),
            new AmazonS3Config { ServiceURL = $"http://{_s3}", ForcePathStyle = true, MaxErrorRetry = 8 });
        await StartAsync(0, 1, 2);
        await s3.PutBucketAsync("kept");
        await s3.PutObjectAsync(new PutObjectRequest { BucketName = "kept", Key = "key", ContentBody = "content" });

        // The second such run began after the PUT.
        double before = await CountUnchangedAsync();
        await Poll.UntilAsync(async () => await CountUnchangedAsync() >= before + 2, Limit, "a backup");
        await Task.WhenAll(_processes.Select(process => process.KillAsync()));
        Directory.Delete(Path.Combine(_folder, "member", "data"), recursive: true);
        string[] restore = ["restore", "--config", Path.Combine(_folder, "member", "node.json")];

        (await AmbryAsync(restore).ShouldExitAsync(1)).ShouldContain("Start the data nodes");
        await _processes[0].StartAsync(SettingsOf(0), Map);
        await StartAsync(1);
        await WaitForHandlesAsync();
        await AmbryAsync(restore).ShouldExitAsync(0);

        await StartAsync(2);
        await _processes[0].WaitForReadyAsync();
        using GetObjectResponse found = await s3.GetObjectAsync("kept", "key");
        (await new StreamReader(found.ResponseStream).ReadToEndAsync()).ShouldBe("content");
    }

    [Fact]
    public async Task The_handle_API_is_healthy_while_it_works_without_the_metadata_store()
    {
        await _processes[0].StartAsync(SettingsOf(0), Map);
        await StartAsync(1);

        await WaitForHandlesAsync();

        using var ready = await _client.GetAsync($"http://{_processes[0].Admin}/health/ready");
        ready.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable, "S3 is not served");
        using var health = await _client.GetAsync($"http://{_handles}/healthCheck");
        (await health.Content.ReadAsStringAsync()).ShouldBe("GOOD");
    }

    /// <summary>Waits until the handle API stores a blob.</summary>
    private Task WaitForHandlesAsync() => Poll.UntilAsync(
        async () =>
        {
            using var put = new HttpRequestMessage(HttpMethod.Post, $"http://{_handles}/")
            {
                Content = new ByteArrayContent([1]),
                Headers = { { "x-ambry-service-id", "tests" }, { "x-ambry-content-type", "text/plain" } },
            };
            try
            {
                using var answer = await _client.SendAsync(put);
                return answer.StatusCode == HttpStatusCode.Created
                    && _processes[0].Output.ToString().Contains($"handles http://{_handles}", StringComparison.Ordinal);
            }
            catch (HttpRequestException)
            {
                return false;
            }
        },
        Limit,
        "the handle API works");

    private async Task<double> CountUnchangedAsync() => Scrape.Parse(await Member.GetAsync("/metrics"))
        .GetValueOrDefault("ambry_backup_runs_total{outcome=\"unchanged\"}");

    private async Task StartAsync(params int[] numbers)
    {
        await Task.WhenAll(numbers.Select(i => _processes[i].StartAsync(SettingsOf(i), Map)));
        await Task.WhenAll(numbers.Select(i => _processes[i].WaitForReadyAsync()));
    }

    private JsonObject SettingsOf(int number)
    {
        var settings = new JsonObject
        {
            ["roles"] = number == 0 ? ["gateway", "data"] : new JsonArray(number == 1 ? "data" : "metadata"),
            ["node"] = new JsonObject { ["host"] = "127.0.0.1", ["port"] = _ports[number] },
            ["dataCenter"] = 1,
            ["segmentSize"] = "8MiB",
            ["reserveSpace"] = false,
            ["metadata"] = new JsonObject
            {
                ["members"] = new JsonArray($"127.0.0.1:{_ports[2]}"),
                ["shards"] = 2,
                ["backupInterval"] = "1s",
            },
        };
        if (number == 0)
        {
            settings["s3"] = new JsonObject { ["listen"] = _s3 };
            settings["handle"] = new JsonObject { ["listen"] = _handles };
        }

        return settings;
    }
}
