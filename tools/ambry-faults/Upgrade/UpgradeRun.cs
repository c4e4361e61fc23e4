using System.Net;
using Ambry.Faults.Load;
using Ambry.Faults.Local;
using Ambry.Faults.Targets;

namespace Ambry.Faults.Upgrade;

/// <summary>
/// Upgrades a cluster under load, node by node. A cluster without a secret gets one, by the steps of
/// docs/operations/peer-authentication.md. Used once.
/// </summary>
internal sealed class UpgradeRun(
    UpgradeCluster cluster, ClientGroups clients, RunOptions options, TextWriter output, TimeProvider time)
{
    private const string Bucket = "upgrade";
    private const string Probe = $"/{Bucket}/probe";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>Clients work this long with each mix of releases.</summary>
    private static readonly TimeSpan Dwell = TimeSpan.FromSeconds(3);

    /// <summary>The standard retry mode of the AWS SDKs makes three attempts; these are its mean pauses.</summary>
    private static readonly TimeSpan[] RetryPauses = [TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(1)];

    private readonly StrangerCheck _stranger = new(cluster, Probe, time);
    private readonly Dictionary<string, int> _restarts = [];
    private readonly long _start = time.GetTimestamp();

    /// <exception cref="FaultException">The old release does not start or serve.</exception>
    public async Task<RunReport> RunAsync(CancellationToken token)
    {
        using ClusterHealth health = HealthOf(cluster.Nodes);
        S3Client s3 = clients.Of(0).S3;
        await LogAsync($"starting {cluster.Nodes.Count} processes of the old release, seed {options.Seed}");
        await cluster.StartAsync(token);
        await health.WaitAsync(isIdle: false, Limit, token);
        Require(await s3.SendAsync(HttpMethod.Put, $"/{Bucket}"));
        Require(await s3.SendAsync(HttpMethod.Put, Probe, body: "probe"u8.ToArray()));

        var objects = new ObjectLoad(clients, Bucket, options.Seed, options.LiveBytesMax, time)
        {
            // The clients of a single server wait for its restart.
            RetryPauses = clients.Count > 1 ? RetryPauses : null,
            Pace = options.Pace,
        };
        var names = new NameLoad(clients, Bucket, options.Seed, time) { Pace = options.Pace };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task load = Task.WhenAll(objects.RunAsync(stop.Token), names.RunAsync(stop.Token));
        string? failure = await FailureOfAsync(UpgradeAsync(health, token));
        await stop.CancelAsync();
        await load;
        failure ??= await FailureOfAsync(health.WaitAsync(isIdle: true, Limit, token));
        await LogAsync($"{objects.Retries} retries so far; reading every object");
        int lost = await objects.VerifyAsync(progress: null, token);
        return new RunReport(
            options.Seed, time.GetElapsedTime(_start), _restarts, clients.Result, objects.Count, lost, names.Operations,
            [.. objects.Faults, .. names.Faults], names.Violations, failure);
    }

    private static void Require(S3Answer answer)
    {
        if (answer.Status != HttpStatusCode.OK)
        {
            throw new FaultException($"The old release refuses a PUT: {answer.Describe()}");
        }
    }

    private static async Task<string?> FailureOfAsync(Task step)
    {
        try
        {
            await step;
            return null;
        }
        catch (FaultException fault)
        {
            return fault.Message;
        }
    }

    private async Task UpgradeAsync(ClusterHealth health, CancellationToken token)
    {
        if (cluster.OldSecret == SecretUse.Required)
        {
            await RestartAllAsync("upgrade", SecretUse.Required, token);
            if (cluster.Shape == StoreShape.Urls)
            {
                const int Members = (2 * LocalMachines.ClusterParity) + 1;
                clients.Begin("more metadata replicas");
                await health.WaitForMembersAsync(Members, Limit, token);
                await LogAsync($"every metadata shard has {Members} members");
            }

            await Task.Delay(Dwell, time, token);
            return;
        }

        // The control for the last check: the same process, with the same configuration, is served now.
        await CheckStrangerAsync(isServed: true, token);
        await RestartAllAsync("upgrade", SecretUse.Optional, token);
        await health.WaitForNoWarningsAsync(Limit, token);
        await LogAsync("no node reports a peer without the secret");
        await RestartAllAsync("require secret", SecretUse.Required, token);
        clients.Begin("none");
        await CheckStrangerAsync(isServed: false, token);
    }

    private async Task RestartAllAsync(string step, SecretUse secret, CancellationToken token)
    {
        foreach (LocalNode node in cluster.Nodes)
        {
            await Task.Delay(Dwell, time, token);
            string name = $"{step}: {node.Role}";
            _restarts[name] = _restarts.GetValueOrDefault(name) + 1;
            clients.Begin(name);
            await LogAsync($"{step}: {node.Name}");
            await cluster.RestartAsync(node, secret, token);
            using ClusterHealth health = HealthOf([node]);
            if (cluster.Shape == StoreShape.Urls)
            {
                await health.WaitToSurviveMachineAsync(Limit, token);
            }
            else
            {
                await health.WaitAsync(isIdle: false, Limit, token);
            }

            clients.FailBack();
        }
    }

    private async Task CheckStrangerAsync(bool isServed, CancellationToken token)
    {
        bool canRead = await _stranger.CanReadAsync(token);
        string result = $"a gateway without the secret {(canRead ? "reads an object" : "is refused by every node")}";
        if (canRead != isServed)
        {
            throw new FaultException($"Unexpectedly, {result}.");
        }

        await LogAsync(result);
    }

    private ClusterHealth HealthOf(IEnumerable<LocalNode> nodes) =>
        new([.. nodes.Select(UpgradeCluster.ToTarget)], options.AdminToken, time) { Report = output.WriteLine };

    private Task LogAsync(string line) => output.WriteLineAsync($"{time.GetUtcNow():HH:mm:ss}  {line}");
}
