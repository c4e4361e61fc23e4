using System.Security.Cryptography;
using Ambry.Faults.Load;
using Ambry.Faults.Local;
using Ambry.Faults.Plans;
using Ambry.Faults.Targets;
using Ambry.Testing.Network;

namespace Ambry.Faults.Upgrade;

/// <summary>
/// A store on this machine whose processes run either an old release or this one. With its own map it has two gateways,
/// so that one serves while the other restarts. A process that ends by itself is not restarted. Not thread safe.
/// </summary>
internal sealed class UpgradeCluster : IAsyncDisposable
{
    private readonly string _secretKey = RandomNumberGenerator.GetHexString(32);
    private readonly string _oldProgram;
    private readonly LocalSettings _settings;
    private readonly Dictionary<string, string> _environment;

    public UpgradeCluster(string folder, LocalShape shape, string oldProgram, SecretUse oldSecret, string? adminToken)
    {
        _oldProgram = oldProgram;
        Shape = shape.Kind;
        OldSecret = Shape == StoreShape.OwnMap ? oldSecret : SecretUse.Required;
        Nodes = Shape != StoreShape.OwnMap ? LocalMachines.Create(folder, Shape) :
        [
            .. LocalCluster.CreateNodes(folder, LocalCluster.Metadata, shape.MetadataNodes),
            .. LocalCluster.CreateNodes(folder, LocalCluster.Data, shape.DataNodes),
            .. LocalCluster.CreateNodes(folder, LocalCluster.Gateway, 2),
        ];
        Stranger = new LocalNode(
            "stranger", LocalCluster.Gateway, null, FreePorts.Next(), Path.Combine(folder, "stranger"))
        {
            S3Port = FreePorts.Next(),
        };
        _settings = new LocalSettings(folder, Nodes, links: null);
        _environment = LocalCluster.ToEnvironment(EndpointOf(Stranger), adminToken);
    }

    public StoreShape Shape { get; }

    /// <summary>The `ambry` executable of this release; null for this program's own server.</summary>
    public string? NewProgram { get; init; }

    /// <summary>How the processes of the old release use the cluster secret.</summary>
    public SecretUse OldSecret { get; }

    /// <summary>In the order of an upgrade: gateways come last.</summary>
    public IReadOnlyList<LocalNode> Nodes { get; }

    /// <summary>A further gateway, which never gets the cluster secret.</summary>
    public LocalNode Stranger { get; }

    public IReadOnlyList<S3Endpoint> Gateways => [.. Nodes.Where(node => node.S3Port is not null).Select(EndpointOf)];

    public static TargetNode ToTarget(LocalNode node) =>
        new(node.Name, node.Role, node.Admin, new HashSet<FaultKind>());

    public S3Endpoint EndpointOf(LocalNode gateway) => LocalCluster.ToEndpoint(gateway, _secretKey);

    /// <summary>Starts all processes with the old release, except the gateway without the secret.</summary>
    public async Task StartAsync(CancellationToken token)
    {
        if (Shape == StoreShape.OwnMap)
        {
            await _settings.WriteMapAsync(token);
        }

        foreach (LocalNode node in Nodes)
        {
            await StartOldAsync(node, token);
        }
    }

    public async Task StartOldAsync(LocalNode node, CancellationToken token)
    {
        await _settings.WriteAsync(node, node == Stranger ? SecretUse.None : OldSecret, token);
        node.Start(_environment, _oldProgram);
    }

    /// <summary>Stops a process with SIGTERM and starts this release in its place.</summary>
    public async Task RestartAsync(LocalNode node, SecretUse secret, CancellationToken token)
    {
        await node.StopAsync(token);
        await _settings.WriteAsync(node, secret, token);
        node.Start(_environment, NewProgram);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (LocalNode node in Nodes.Append(Stranger).Reverse())
        {
            await node.DisposeAsync();
        }
    }
}
