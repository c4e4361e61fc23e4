using System.Diagnostics.Metrics;
using Amazon.Runtime;
using Amazon.S3;
using Ambry.Admin;
using Ambry.Admin.Metrics;
using Ambry.Configuration;
using Ambry.Host.Serving;
using Ambry.Integration.Tests.Support;
using Ambry.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Integration.Tests.Losses;

/// <summary>A node with its S3 listener inside the test's process, which starts many times. Not thread safe.</summary>
internal sealed class TestNode(ServerOptions options) : IAsyncDisposable
{
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    /// <summary>Below the product's least value, because every start waits for an election.</summary>
    public static readonly TimeSpan ElectionTimeout = TimeSpan.FromMilliseconds(400);

    private ServiceProvider? _services;
    private GatewayListeners? _listeners;
    private ServerNode? _node;
    private MetricsText? _metrics;

    /// <summary>Whether the workers run that add members and copies.</summary>
    public bool PlansLayout { get; init; }

    /// <summary>A collector receives the measurements of all nodes in the process, so many nodes share one.</summary>
    public MetricsText? SharedMetrics { get; init; }

    public ServerNode Node => _node!;

    public string Folder => options.DataFolder;

    public IMeterFactory Meters => _services!.GetRequiredService<IMeterFactory>();

    /// <summary>Whether a message tells the operator what to do.</summary>
    public static bool NamesRemedy(string? message) =>
        ((string[])["Put ", "Restore it", "Correct it", " aside"]).Any(words => message?.Contains(words) == true);

    public string PathOf(string name) => Path.Combine(Folder, name);

    /// <summary>Signs with the given key, or else with the root key.</summary>
    public AmazonS3Client Connect(string? accessKey = null, string? secretKey = null) => new(
        new BasicAWSCredentials(accessKey ?? Node.Secrets.Root!.AccessKey, secretKey ?? Node.Secrets.Root!.SecretKey),
        new AmazonS3Config
        {
            ServiceURL = _listeners!.S3Url.ToString(),
            AuthenticationRegion = options.S3!.Gateway.Region,
            ForcePathStyle = true,
            MaxErrorRetry = 0,
        });

    /// <summary>Returns null once the node is ready. Otherwise it stops the node and returns the refusal.</summary>
    public async Task<string?> TryStartAsync(AcceptedLoss accepted = AcceptedLoss.None)
    {
        string? refusal = null;
        try
        {
            await OpenAsync(accepted);
            await Poll.UntilAsync(
                () => Task.FromResult(NamesRemedy(refusal = Node.Fault) || (refusal is null && IsInSync())),
                Limit,
                "the node is neither ready nor names a remedy");
        }
        catch (StartupException refused)
        {
            refusal = refused.Message;
        }

        if (refusal is not null)
        {
            await StopAsync();
        }

        return refusal;
    }

    /// <summary>Opens the node without waiting for its readiness.</summary>
    public async Task OpenAsync(AcceptedLoss accepted = AcceptedLoss.None)
    {
        _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        ILoggerFactory logs = NullLoggerFactory.Instance;

        // The node's loops must not run on the few threads of the test framework.
        await Task.Run(async () =>
        {
            _node = await ServerNode.OpenAsync(
                options with { AcceptedLoss = accepted }, Machine.Real, logs, Meters, default);
            if (PlansLayout)
            {
                MetricsText metrics = SharedMetrics ?? (_metrics = new MetricsText());
                var view = new ProcessView(new ReadinessState(), metrics, TimeProvider.System) { Opened = _node };
                view.Monitor = _node.StartMonitor(view);
            }

            _listeners = new GatewayListeners(LogLevel.None, certificate: null);
            await _listeners.StartAsync(options, _node, logs, () => null, default);
        });
    }

    public async Task StartAsync(AcceptedLoss accepted = AcceptedLoss.None) =>
        (await TryStartAsync(accepted)).ShouldBeNull();

    public async Task<string> RefuseAsync(AcceptedLoss accepted = AcceptedLoss.None) =>
        (await TryStartAsync(accepted)).ShouldNotBeNull("the node is ready");

    public Task StopAsync() => Task.Run(async () =>
    {
        using (_metrics)
        await using (_services)
        await using (_node)
        await using (_listeners)
        {
            (_metrics, _services, _node, _listeners) = (null, null, null, null);
        }
    });

    public async ValueTask DisposeAsync() => await StopAsync();

    private bool IsInSync() =>
        Node.WriteFault is null && Node.StorageNodes.SelectMany(node => node.Replicas).All(replica => replica.IsInSync);
}
