using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Cluster;

/// <summary>Four data nodes and a spare one, as real processes. The first three hold the metadata store.</summary>
[Collection(OwnClusterCollection.Name)]
[Trait("Speed", "Slow")]
public sealed class LayoutChangeTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-layout-").FullName;
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(5));
    private readonly int _s3Port = FreePorts.Next();
    private readonly int[] _ports = [.. Enumerable.Range(0, 5).Select(_ => FreePorts.Next())];
    private ServerProcess[] _processes = [];

    private string Map => Path.Combine(_folder, "cluster-map.json");

    public async Task InitializeAsync()
    {
        _processes = [.. _ports.Select(port => new ServerProcess($"node{port}", _folder, _client))];
        await RunAsync([
            "cluster", "init", "--out", Map, "--replicas", "2", "--partitions", "2", "--partition-capacity", "256MiB",
            .. Enumerable.Range(0, 4).SelectMany(i => new[] { "--node", Describe(i) }),
        ]);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(StartAsync));
        await Task.WhenAll(_processes.Take(4).Select(process => process.WaitForReadyAsync()));
    }

    public async Task DisposeAsync()
    {
        foreach (ServerProcess process in _processes)
        {
            await process.DisposeAsync();
        }

        _client.Dispose();
        _limit.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    [Trait("Form", "Long")]
    public async Task A_conversion_outlives_a_kill_and_a_lost_node_is_replaced_by_one_command()
    {
        using var s3 = new AmazonS3Client(
            new BasicAWSCredentials(AmbryProcess.AccessKey, AmbryProcess.SecretKey),
            new AmazonS3Config { ServiceURL = $"http://127.0.0.1:{_s3Port}", ForcePathStyle = true });
        await s3.PutBucketAsync("kept");
        await ControlAsync("cluster", "seal", "1");
        await Task.WhenAll(Enumerable.Range(0, 8).Select(i => s3.PutObjectAsync(
            new PutObjectRequest { BucketName = "kept", Key = $"{i}", ContentBody = ContentOf(i) })));
        await ControlAsync("cluster", "unseal", "1");

        await ControlAsync("cluster", "convert", "0", "--coding", "2+2", "--no-wait");
        await _processes[1].KillAsync();
        (await ControlAsync(1, "status")).ShouldContain("In progress: 1 conversion");
        (await ControlAsync(1, "health", "--survives", "disk")).ShouldMatch("1 conversion.*`ambryctl status`");
        await StartAsync(1);
        (await ControlAsync("cluster", "convert", "0")).ShouldContain("Done.");
        (await ControlAsync("cluster", "show")).ShouldMatch(@"READ_WRITE .* 2\+2: (\S+ #\d,? ?){4}");

        await ControlAsync("cluster", "add-node", Describe(4));
        await File.WriteAllTextAsync(Map, await _processes[0].GetAsync("/cluster/map"));
        await _processes[2].KillAsync();
        await StartAsync(4);
        string[] trial = ["cluster", "replace", Node(2), Node(4), "--dry-run"];
        await Poll.UntilAsync(
            async () => (await TryAsync(trial, hasAdmin: true)).Code == 0,
            TimeSpan.FromSeconds(60),
            "the new node answers");
        (await ControlAsync("cluster", "replace", Node(2), Node(4))).ShouldContain($"{Node(2)} counts as lost");

        (await ControlAsync("health", "--survives", "machine", "--wait", "30"))
            .ShouldStartWith("Protected: 1 disk or 1 machine may fail.");
        (await ControlAsync("cluster", "show", "--json")).ShouldNotContain($"\"port\": {_ports[2]}");
        (await _processes[0].GetAsync("/metrics")).ShouldContain("ambry_tolerance{domain=\"machine\"} 1");
        await _processes[1].KillAsync();
        await _processes[3].KillAsync();
        foreach (int i in Enumerable.Range(0, 8))
        {
            using GetObjectResponse found = await s3.GetObjectAsync("kept", $"{i}");
            (await new StreamReader(found.ResponseStream).ReadToEndAsync() == ContentOf(i)).ShouldBeTrue($"object {i}");
        }
    }

    private static string ContentOf(int i) => string.Join(' ', Enumerable.Range(i, 1 << (2 * i)));

    private string Node(int i) => $"127.0.0.1:{_ports[i]}";

    private string Describe(int i) => $"dc1/{Node(i)},admin={_processes[i].AdminPort},machine=m{i},disk=disk0:4GiB";

    private async Task RunAsync(string[] words)
    {
        (int code, string output) = await TryAsync(words, hasAdmin: false);
        code.ShouldBe(0, output);
    }

    private Task<string> ControlAsync(params string[] words) => ControlAsync(0, words);

    private async Task<string> ControlAsync(int expectedCode, params string[] words)
    {
        (int code, string output) = await TryAsync(words, hasAdmin: true);
        code.ShouldBe(expectedCode, output);
        return output;
    }

    private async Task<(int Code, string Output)> TryAsync(string[] words, bool hasAdmin)
    {
        using var output = new StringWriter();
        var streams = new ControlStreams(output, output, ErrorIsTerminal: false, TimeProvider.System);
        string[] line = hasAdmin ? [.. words, "--admin", _processes[0].Admin] : words;
        return (await ControlLine.RunAsync(line, streams, _limit.Token), output.ToString());
    }

    private Task StartAsync(int i)
    {
        var settings = new JsonObject
        {
            ["roles"] = i switch
            {
                0 => new JsonArray("data", "metadata", "gateway"),
                3 => new JsonArray("data"),
                _ => new JsonArray("data", "metadata"),
            },
            ["node"] = new JsonObject { ["host"] = "127.0.0.1", ["port"] = _ports[i] },
            ["dataCenter"] = 1,
            ["metadata"] = new JsonObject
            {
                ["shards"] = 2,
                ["electionTimeout"] = "2s",
                ["members"] = i == 4 ? [] : new JsonArray(Node(0), Node(1), Node(2)),
            },
        };
        if (i == 0)
        {
            settings["s3"] = new JsonObject { ["listen"] = $"127.0.0.1:{_s3Port}" };
        }

        return _processes[i].StartAsync(settings, Map);
    }
}
