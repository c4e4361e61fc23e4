using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ambry.Testing.Network;

namespace Ambry.Bench.Cluster;

/// <summary>A cluster of real processes, started and stopped with tools/local-cluster.</summary>
internal sealed class LocalCluster : IAsyncDisposable
{
    private readonly string _script;
    private readonly string _folder;

    private LocalCluster(string script, string folder, S3Target target, Uri admin, int gatewayProcess, int[] nodes)
    {
        _script = script;
        _folder = folder;
        Target = target;
        Admin = admin;
        GatewayProcess = gatewayProcess;
        NodeProcesses = nodes;
    }

    public S3Target Target { get; }

    /// <summary>The gateway's admin listener.</summary>
    public Uri Admin { get; }

    /// <summary>The process id of the gateway.</summary>
    public int GatewayProcess { get; }

    /// <summary>The process ids of the nodes, which hold the content and the metadata.</summary>
    public IReadOnlyList<int> NodeProcesses { get; }

    /// <param name="binaries">A folder with another build; null for the repository's.</param>
    public static async Task<LocalCluster> StartAsync(
        string repository,
        string folder,
        int nodes,
        CancellationToken token,
        bool build = true,
        string? binaries = null)
    {
        string script = Path.Combine(repository, "tools", "local-cluster");
        string listen = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{FreePort()}");
        await RunAsync(
            script,
            [
                "start", "--nodes", nodes.ToString(CultureInfo.InvariantCulture), "--dir", folder, "--listen", listen,
                .. binaries is not null ? ["--bin", binaries] : build ? Array.Empty<string>() : ["--no-build"],
            ],
            token);
        using var keys = JsonDocument.Parse(
            await File.ReadAllTextAsync(Path.Combine(folder, "credentials.json"), token));
        var target = new S3Target(
            new Uri($"http://{listen}"),
            keys.RootElement.GetProperty("accessKey").GetString()!,
            keys.RootElement.GetProperty("secretKey").GetString()!,
            "us-east-1");
        using var list = JsonDocument.Parse(await File.ReadAllTextAsync(Path.Combine(folder, "nodes.json"), token));
        var gateway = list.RootElement.EnumerateArray()
            .First(node => node.GetProperty("role").GetString()!.Contains("gateway", StringComparison.Ordinal));
        var admin = new Uri($"http://{gateway.GetProperty("admin").GetString()}");
        int process = gateway.GetProperty("pid").GetInt32();
        var others = list.RootElement.EnumerateArray().Select(node => node.GetProperty("pid").GetInt32());
        return new LocalCluster(script, folder, target, admin, process, [.. others.Except([process])]);
    }

    public static int FreePort() => FreePorts.Next();

    /// <summary>Returns the name of the node that leads the most shards.</summary>
    public async Task<string> FindLeaderAsync(HttpClient http, CancellationToken token)
    {
        JsonNode[] nodes = await ReadNodesAsync(token);
        var status = JsonNode.Parse(await http.GetStringAsync($"http://{nodes[0]["admin"]}/mapping/status", token))!;
        string?[] leaders = [.. status["shards"]!.AsArray().Select(shard => (string?)shard!["leader"])];
        return (string)nodes.MaxBy(node => leaders.Count(leader => leader == $"127.0.0.1:{node["port"]}"))!["name"]!;
    }

    public async Task SignalAsync(string name, string signal, CancellationToken token)
    {
        JsonNode node = (await ReadNodesAsync(token)).Single(node => (string?)node["name"] == name);
        await RunAsync("sh", ["-c", $"kill -{signal} {node["pid"]}"], token);
    }

    public Task StartNodeAsync(string name, CancellationToken token) =>
        RunAsync(_script, ["start-node", "--dir", _folder, "--name", name], token);

    public async ValueTask DisposeAsync()
    {
        await RunAsync(_script, ["stop", "--dir", _folder], CancellationToken.None);
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<JsonNode[]> ReadNodesAsync(CancellationToken token) =>
        JsonSerializer.Deserialize<JsonNode[]>(await File.ReadAllTextAsync($"{_folder}/nodes.json", token))!;

    private static async Task RunAsync(string script, string[] arguments, CancellationToken token)
    {
        using var process = Process.Start(new ProcessStartInfo(script, arguments) { RedirectStandardOutput = true })
            ?? throw new InvalidOperationException($"{script} does not start.");
        await process.StandardOutput.ReadToEndAsync(token);
        await process.WaitForExitAsync(token);
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{script} {arguments[0]} ended with {process.ExitCode}.");
        }
    }
}
