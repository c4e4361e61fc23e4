using System.Diagnostics;
using System.Net;
using Ambry.ClusterMap;
using Ambry.Integration.Tests.Support;
using Ambry.Protocol;
using Ambry.Testing.Processes;

namespace Ambry.SystemTests.Host;

/// <summary>`ambry server` as a process: what it refuses to start with, whom it answers, and how it ends.</summary>
public sealed class ServerStartAndStopTests : IAsyncLifetime
{
    private const string Token = "0123456789abcdef";

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-server-").FullName;
    private readonly Launcher _process = new("ambry");
    private readonly int _port = FreePorts.Next();
    private readonly int _admin = FreePorts.Next();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _process.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_file_with_faults_ends_it_with_all_of_them_and_nothing_made()
    {
        ProcessStartInfo start = ToStart($$"""{"roles": ["data"], "dataDir": "{{_folder}}/data", "typo": 1}""");

        (await RunAsync(start)).ShouldBe(1);

        string said = _process.Output.ToString();
        said.ShouldContain("node.json: typo: is not a known key");
        said.ShouldContain("node.json: node.host: is missing");
        said.ShouldContain("node.json: admin: is missing");
        said.Split('\n').ShouldAllBe(line => line.StartsWith("ambry: ", StringComparison.Ordinal));
        Directory.Exists(Path.Combine(_folder, "data")).ShouldBeFalse();
    }

    [Fact]
    public async Task A_file_that_is_not_there_ends_it_with_one_line()
    {
        ProcessStartInfo start = ToStart(null);
        (await RunAsync(start)).ShouldBe(1);
        _process.Output.ToString().Split('\n').ShouldHaveSingleItem().ShouldContain("node.json cannot be read");
    }

    [Fact]
    public async Task Sigterm_twice_ends_it_with_zero_and_only_who_has_the_token_is_an_operator()
    {
        await WriteMapAsync();
        ProcessStartInfo start = ToStart($$"""
            {
              "roles": ["data"], "node": {"host": "127.0.0.1", "port": {{_port}}}, "dataCenter": 1, "dataDir": "data",
              "clusterMap": "map.json", "admin": "127.0.0.1:{{_admin}}", "adminToken": "{{Token}}",
              "segmentSize": "8MiB"
            }
            """);
        await _process.StartAsync(start, "Ready at peers");
        using var http = new HttpClient();
        (await StatusAsync(http, "/health/ready", null)).ShouldBe(HttpStatusCode.OK);
        (await StatusAsync(http, "/cluster/status", null)).ShouldBe(HttpStatusCode.Unauthorized);
        (await StatusAsync(http, "/cluster/status", "fedcba9876543210")).ShouldBe(HttpStatusCode.Unauthorized);
        (await StatusAsync(http, "/cluster/status", Token)).ShouldBe(HttpStatusCode.OK);

        await _process.SignalAsync("TERM");

        (await _process.StopAsync()).ShouldBe(0);
        _process.Output.ToString().ShouldContain("Stopped.");
    }

    [Fact]
    public async Task A_folder_that_another_process_holds_is_a_fault()
    {
        await WriteMapAsync();
        Directory.CreateDirectory(Path.Combine(_folder, "data"));
        await using var held = new FileStream(
            Path.Combine(_folder, "data", "lock"), FileMode.Create, FileAccess.ReadWrite, FileShare.None);
        ProcessStartInfo start = ToStart($$"""
            {
              "roles": ["data"], "node": {"host": "127.0.0.1", "port": {{_port}}}, "dataCenter": 1, "dataDir": "data",
              "clusterMap": "map.json", "admin": "127.0.0.1:{{_admin}}"
            }
            """);
        (await RunAsync(start)).ShouldBe(1);
        _process.Output.ToString().ShouldContain("is held by another ambry process");
    }

    private Task<int> RunAsync(ProcessStartInfo start)
    {
        _process.Start(start);
        return _process.WaitForExitAsync();
    }

    private async Task<HttpStatusCode> StatusAsync(HttpClient http, string path, string? token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{_admin}{path}");
        if (token is not null)
        {
            request.Headers.Add("Authorization", $"Bearer {token}");
        }

        using HttpResponseMessage response = await http.SendAsync(request);
        return response.StatusCode;
    }

    private Task WriteMapAsync()
    {
        ClusterLayout map = EmbeddedLayout.Create(
            new DataCenterId(1), new DataNodeId("127.0.0.1", _port), "disk0", 2, 1L << 30);
        return File.WriteAllBytesAsync(Path.Combine(_folder, "map.json"), map.ToJson());
    }

    private ProcessStartInfo ToStart(string? configuration)
    {
        string file = Path.Combine(_folder, "node.json");
        if (configuration is not null)
        {
            File.WriteAllText(file, configuration);
        }

        return Programs.ToStart("ambry", "server", "--config", file);
    }
}
