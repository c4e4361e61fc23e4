using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ambry.Integration.Tests.Support;
using Ambry.Testing.Processes;

namespace Ambry.SystemTests.Cluster;

/// <summary>
/// One real `ambry server` on a folder of its own. Dispose kills it. Its admin listener is on the loopback.
/// </summary>
internal sealed class ServerProcess : IAsyncDisposable
{
    private readonly HttpClient _client;
    private readonly string _folder;
    private readonly Launcher _process;

    public ServerProcess(string name, string parent, HttpClient client)
    {
        Name = name;
        AdminPort = FreePorts.Next();
        _client = client;
        _process = new Launcher(name) { Limit = TimeSpan.FromSeconds(90) };
        _folder = Directory.CreateDirectory(Path.Combine(parent, name)).FullName;
    }

    public string Name { get; }

    public int AdminPort { get; }

    public string Admin => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{AdminPort}");

    public OutputLog Output => _process.Output;

    /// <summary>Starts it with these settings, beside those that every process here has.</summary>
    public async Task StartAsync(JsonObject settings, string clusterMap)
    {
        settings["dataDir"] = "data";
        settings["clusterMap"] = clusterMap;
        settings["admin"] = Admin;
        settings["logLevel"] = "information";
        string file = Path.Combine(_folder, "node.json");
        await File.WriteAllTextAsync(file, settings.ToJsonString(new JsonSerializerOptions { WriteIndented = true }));
        ProcessStartInfo start = Programs.ToStart("ambry", "server", "--config", file);

        // Eight of them share this machine with the tests.
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment["AMBRY_ACCESS_KEY"] = AmbryProcess.AccessKey;
        start.Environment["AMBRY_SECRET_KEY"] = AmbryProcess.SecretKey;
        _process.Start(start);
    }

    /// <summary>Waits until it says that it serves, and every replica it holds does.</summary>
    public Task WaitForReadyAsync() => _process.WaitUntilReadyAsync(FindFaultAsync, default);

    public async Task<string> GetAsync(string path)
    {
        using var answer = await _client.GetAsync($"http://{Admin}{path}");
        string text = await answer.Content.ReadAsStringAsync();
        answer.IsSuccessStatusCode.ShouldBeTrue($"{Name} {path}: {(int)answer.StatusCode} {text}");
        return text;
    }

    public async Task PostAsync(string path)
    {
        using var answer = await _client.PostAsync($"http://{Admin}{path}", content: null);
        string text = await answer.Content.ReadAsStringAsync();
        answer.IsSuccessStatusCode.ShouldBeTrue($"{Name} {path}: {(int)answer.StatusCode} {text}");
    }

    /// <summary>SIGTERM, and the end that it makes of itself.</summary>
    public async Task StopAsync() => (await _process.StopAsync()).ShouldBe(0, Output.ToString());

    public Task KillAsync() => _process.KillAsync();

    public ValueTask DisposeAsync() => _process.DisposeAsync();

    private async Task<string?> FindFaultAsync(CancellationToken token)
    {
        try
        {
            using var ready = await _client.GetAsync($"http://{Admin}/health/ready", token);
            if (!ready.IsSuccessStatusCode)
            {
                return await ready.Content.ReadAsStringAsync(token);
            }

            string status = await GetAsync("/cluster/status");
            return status.Contains("\"BOOTSTRAP\"") || status.Contains("\"OFFLINE\"") ? status : null;
        }
        catch (Exception fault) when (fault is HttpRequestException or SocketException or OperationCanceledException)
        {
            return fault.Message;
        }
    }
}
