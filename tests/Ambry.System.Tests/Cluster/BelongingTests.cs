using System.Globalization;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Ambry.ClusterMap.Status;
using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Cluster;

/// <summary>Real processes with and without the cluster's secret, and many that say nothing.</summary>
[Collection(OwnClusterCollection.Name)]
public sealed class BelongingTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-belonging-").FullName;
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<ServerProcess> _processes = [];
    private readonly int _port = FreePorts.Next();

    private string Map => Path.Combine(_folder, "cluster-map.json");

    private string Node => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_port}");

    public async Task InitializeAsync()
    {
        ServerProcess node = Add("node");
        var said = new StringWriter();
        string[] words =
        [
            "cluster", "init", "--out", Map, "--name", "one", "--replicas", "1", "--partitions", "2",
            "--partition-capacity", "512MiB", "--dc", "dc1=1",
            "--node", $"dc1/rack1/{Node},admin={node.AdminPort},disk=disk0:4GiB",
        ];
        (await ControlLine.RunAsync(words, new ControlStreams(said, said, false, TimeProvider.System), default))
            .ShouldBe(0, said.ToString());
    }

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
    public async Task Only_who_has_the_secret_gets_in_however_many_knock()
    {
        ServerProcess node = _processes[0];
        await node.StartAsync(NodeSettings(new JsonObject { ["file"] = "../cluster-secret" }), Map);
        await node.WaitForReadyAsync();
        NodeStatus.TryParse(System.Text.Encoding.UTF8.GetBytes(await node.GetAsync("/cluster/status")))!
            .Warnings.ShouldBeEmpty();

        ServerProcess stranger = Add("stranger");
        await stranger.StartAsync(GatewaySettings(null), Map);
        await Poll.UntilAsync(
            () => Task.FromResult(node.Output.ToString().Contains("does not prove that it belongs")),
            Limit,
            "The node says who was refused.");

        var silent = new List<Socket>();
        for (int i = 0; i < 300; i++)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync("127.0.0.1", _port);
            silent.Add(socket);
        }

        ServerProcess gateway = Add("gateway");
        await gateway.StartAsync(GatewaySettings(new JsonObject { ["file"] = "../cluster-secret" }), Map);
        await gateway.WaitForReadyAsync();
        silent.ForEach(socket => socket.Dispose());

        using HttpResponseMessage refused = await _client.GetAsync($"http://{stranger.Admin}/health/ready");
        refused.IsSuccessStatusCode.ShouldBeFalse();
    }

    /// <summary>botocore would send the body in front of its next request on the connection.</summary>
    [Fact]
    public async Task A_gateway_that_is_not_open_yet_ends_the_connection_of_a_body_that_it_did_not_ask_for()
    {
        ServerProcess gateway = Add("early");
        JsonObject settings = GatewaySettings(null);
        string listen = (string)settings["s3"]!["listen"]!;
        await gateway.StartAsync(settings, Map);
        await Poll.UntilAsync(
            () => Task.FromResult(gateway.Output.ToString().Contains("Ready at S3")), Limit, "It listens.");

        using var put = new HttpRequestMessage(HttpMethod.Put, $"http://{listen}/b/k");
        put.Content = new ByteArrayContent(new byte[10]);
        put.Headers.ExpectContinue = true;
        using HttpResponseMessage answer = await _client.SendAsync(put);

        answer.StatusCode.ShouldBe(System.Net.HttpStatusCode.ServiceUnavailable);
        answer.Headers.ConnectionClose.ShouldBe(true);
    }

    /// <summary>What is proved when some have a secret, that nobody insists on yet, and others have none.</summary>
    [Fact]
    public async Task While_the_secret_is_not_required_those_without_it_are_served_and_named()
    {
        ServerProcess node = _processes[0];
        await node.StartAsync(
            NodeSettings(new JsonObject { ["file"] = "../cluster-secret", ["required"] = false }), Map);
        await node.WaitForReadyAsync();
        ServerProcess gateway = Add("gateway");
        await gateway.StartAsync(GatewaySettings(null), Map);
        await gateway.WaitForReadyAsync();

        (await node.GetAsync("/cluster/status")).ShouldContain("127.0.0.1 do not prove to have the cluster secret");
    }

    private JsonObject NodeSettings(JsonObject secret) => new()
    {
        ["roles"] = new JsonArray("data", "metadata"),
        ["node"] = new JsonObject { ["host"] = "127.0.0.1", ["port"] = _port },
        ["dataCenter"] = 1,
        ["clusterSecret"] = secret,
        ["metadata"] = new JsonObject { ["shards"] = 2, ["members"] = new JsonArray(Node) },
        ["segmentSize"] = "32MiB",
    };

    private JsonObject GatewaySettings(JsonObject? secret)
    {
        var settings = new JsonObject
        {
            ["roles"] = new JsonArray("gateway"),
            ["dataCenter"] = 1,
            ["s3"] = new JsonObject
            {
                ["listen"] = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{FreePorts.Next()}"),
            },
            ["metadata"] = new JsonObject { ["members"] = new JsonArray(Node) },
        };
        if (secret is not null)
        {
            settings["clusterSecret"] = secret;
        }

        return settings;
    }

    private ServerProcess Add(string name)
    {
        var process = new ServerProcess(name, _folder, _client);
        _processes.Add(process);
        return process;
    }
}
