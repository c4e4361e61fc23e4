using System.Security.Cryptography;
using Ambry.Faults.Disks;
using Ambry.Faults.Load;
using Ambry.Faults.Plans;
using Ambry.Faults.Targets;
using Ambry.Testing.Network;

namespace Ambry.Faults.Local;

/// <summary>
/// A new store of real processes on this machine, with a relay in every connection between them. A process that exits
/// with an error is restarted. Thread safe.
/// </summary>
internal sealed class LocalCluster : IFaultTarget
{
    public const string Data = "data";
    public const string Metadata = "metadata";
    public const string Gateway = "gateway";

    private static readonly TimeSpan DiskDelay = TimeSpan.FromMilliseconds(100);

    private static readonly IReadOnlySet<FaultKind> AllFaults = FaultKinds.All.ToHashSet();

    /// <summary>There is only one gateway, and it stores nothing on disk.</summary>
    private static readonly IReadOnlySet<FaultKind> FaultsOfGateway =
        new HashSet<FaultKind> { FaultKind.Stop, FaultKind.Kill, FaultKind.Pause };

    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LabelLimit = TimeSpan.FromMinutes(5);

    private readonly SemaphoreSlim _gate = new(1, 1);
    private readonly CancellationTokenSource _stopping = new();
    private readonly LocalLinks _links = new();
    private readonly Dictionary<string, string> _environment;
    private readonly StoreShape _shape;
    private readonly LocalNode? _spare;
    private volatile List<LocalNode> _nodes;
    private Task _restarting = Task.CompletedTask;

    private LocalCluster(string folder, LocalShape shape, string? adminToken)
    {
        _shape = shape.Kind;
        _nodes = _shape != StoreShape.OwnMap ? LocalMachines.Create(folder, _shape) :
        [
            .. CreateNodes(folder, Data, shape.DataNodes),
            .. CreateNodes(folder, Metadata, shape.MetadataNodes),
            .. CreateNodes(folder, Gateway, 1),
        ];
        string secretKey = RandomNumberGenerator.GetHexString(32);
        Gateways = [.. _nodes.Where(node => node.S3Port is not null).Select(node => ToEndpoint(node, secretKey))];
        _environment = ToEnvironment(Gateways[0], adminToken);
        if (shape.BackupFolder is not null)
        {
            _spare = _shape == StoreShape.Urls ? LocalMachines.CreateSpare(folder, _nodes) : null;

            // The collector and the compiler as in `ambry`, whose runtime file this program lacks. Hexadecimal.
            _environment["DOTNET_GCConserveMemory"] = "7";
            _environment["DOTNET_TC_CallCountingDelayMs"] = "A";
            _environment["DOTNET_TC_CallCountThreshold"] = "3E8";
            _environment["DOTNET_TieredPGO"] = "1";
        }
    }

    public IReadOnlyList<S3Endpoint> Gateways { get; }

    public IReadOnlyList<LocalNode> Processes => _nodes;

    public IReadOnlyList<TargetNode> Nodes =>
    [
        .. _nodes.SelectMany(node => _shape == StoreShape.OwnMap
            ? [new TargetNode(node.Name, node.Role, node.Admin, node.Role == Gateway ? FaultsOfGateway : AllFaults)]
            : LocalMachines.ToTargets(node, _shape, _spare is not null && node.Name == LocalMachines.Survivor)),
    ];

    /// <exception cref="FaultException">The cluster map cannot be made.</exception>
    public static async Task<LocalCluster> StartAsync(
        string folder, LocalShape shape, string? adminToken, CancellationToken token)
    {
        var cluster = new LocalCluster(folder, shape, adminToken);
        try
        {
            List<LocalNode> all = cluster._spare is { } spare ? [.. cluster._nodes, spare] : cluster._nodes;
            var settings = new LocalSettings(folder, all, cluster._links) { BackupFolder = shape.BackupFolder };
            foreach (LocalNode node in all)
            {
                await settings.WriteAsync(node, SecretUse.Required, token);
            }

            if (shape.Kind == StoreShape.OwnMap)
            {
                await settings.WriteMapAsync(token);
            }

            if (shape.Code is { } code)
            {
                await settings.AddCodedPartitionsAsync(code, token);
            }

            cluster._nodes.ForEach(node => node.Start(cluster._environment));
            cluster._restarting = cluster.RestartAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public static IEnumerable<LocalNode> CreateNodes(string folder, string role, int count) =>
        Enumerable.Range(1, count).Select(number => $"{role}{number}").Select(name => new LocalNode(
            name, role, role == Gateway ? null : FreePorts.Next(), FreePorts.Next(), Path.Combine(folder, name))
        {
            S3Port = role == Gateway ? FreePorts.Next() : null,
        });

    public static S3Endpoint ToEndpoint(LocalNode gateway, string secretKey) =>
        new(new Uri($"http://127.0.0.1:{gateway.S3Port}"), "us-east-1", "FAULTS", secretKey) { Node = gateway.Name };

    public static Dictionary<string, string> ToEnvironment(S3Endpoint s3, string? adminToken) => new()
    {
        // Several processes share this machine: small heaps rather than fast collections.
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_GCgen0MaxBudget"] = "2000000",
        ["DOTNET_TieredPGO"] = "0",
        ["AMBRY_ACCESS_KEY"] = s3.AccessKey,
        ["AMBRY_SECRET_KEY"] = s3.SecretKey,
        ["AMBRY_ADMIN_TOKEN"] = adminToken ?? "",
    };

    /// <summary>Starts the spare machine of a soak test, which then waits to be added.</summary>
    public async Task<LocalNode> StartSpareAsync(CancellationToken token)
    {
        await ChangeAsync(_spare!, StartAsync, token);
        return _spare!;

        Task StartAsync(LocalNode spare)
        {
            LocalMachines.SetArguments([.. _nodes, spare]);
            spare.Start(_environment);
            _nodes = [.. _nodes, spare];
            return Task.CompletedTask;
        }
    }

    public Task BeginAsync(FaultKind kind, string node, CancellationToken token) =>
        ChangeAsync(Find(node), struck => BeginAsync(kind, struck, DiskOf(node), token), token);

    public async Task EndAsync(FaultKind kind, string node, CancellationToken token)
    {
        await ChangeAsync(Find(node), struck => EndAsync(kind, struck, DiskOf(node), token), token);
        if (kind == FaultKind.Replace && DiskOf(node) is { } disk)
        {
            await WaitForLabelAsync(Find(node).FolderOf(disk), token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _restarting;
        foreach (LocalNode node in _nodes.AsEnumerable().Reverse())
        {
            await node.DisposeAsync();
        }

        await _links.DisposeAsync();
        _stopping.Dispose();
        _gate.Dispose();
    }

    private async Task BeginAsync(FaultKind kind, LocalNode node, string? disk, CancellationToken token)
    {
        await node.RestartIfEndedAsync(_environment);
        switch (kind)
        {
            case FaultKind.Stop:
                await node.StopAsync(token);
                break;
            case FaultKind.Kill:
                await node.KillAsync();
                break;
            case FaultKind.Replace when disk is not null:
                node.RemoveDisk(disk);
                break;
            case FaultKind.Replace:
                await node.KillAsync();
                node.Wipe();
                break;
            case FaultKind.Pause:
                await node.PauseAsync(token);
                break;
            case FaultKind.CutOff:
                _links.Set(node.Name, LinkState.Silent);
                break;
            default:
                node.SetDisks(ToState(kind), disk);
                break;
        }
    }

    private async Task EndAsync(FaultKind kind, LocalNode node, string? disk, CancellationToken token)
    {
        switch (kind)
        {
            case FaultKind.Replace when disk is not null:
                node.InsertDisk(disk);
                break;
            case FaultKind.Stop or FaultKind.Kill or FaultKind.Replace:
                node.Start(_environment);
                break;
            case FaultKind.Pause:
                await node.ResumeAsync(token);
                break;
            case FaultKind.CutOff:
                _links.Set(node.Name, LinkState.Up);
                break;
            default:
                node.SetDisks(DiskSwitch.Well, disk);
                break;
        }
    }

    private async Task ChangeAsync(LocalNode node, Func<LocalNode, Task> change, CancellationToken token)
    {
        await _gate.WaitAsync(token);
        try
        {
            await change(node);
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>
    /// Restarts exited processes like a service manager. A crash ends the loop and is reported by the node's next
    /// fault.
    /// </summary>
    private async Task RestartAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(RestartPause, _stopping.Token);
                foreach (LocalNode node in _nodes)
                {
                    await ChangeAsync(node, ended => ended.RestartIfEndedAsync(_environment), _stopping.Token);
                }
            }
        }
        catch (Exception end) when (end is OperationCanceledException or FaultException)
        {
            return;
        }
    }

    private static string ToState(FaultKind kind) => kind switch
    {
        FaultKind.SlowDisk => DiskSwitch.ToSlow(DiskDelay),
        FaultKind.FullDisk => DiskSwitch.Full,
        FaultKind.UnreadableDisk => DiskSwitch.Unreadable,
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "No fault of a disk."),
    };

    /// <summary>Until the server has labelled the new disk, its status may still describe the former one.</summary>
    private static async Task WaitForLabelAsync(string folder, CancellationToken token)
    {
        long start = TimeProvider.System.GetTimestamp();
        while (!File.Exists(Path.Combine(folder, "ambry.node")))
        {
            if (TimeProvider.System.GetElapsedTime(start) > LabelLimit)
            {
                throw new FaultException($"The empty disk {folder} is not in use after {LabelLimit}.");
            }

            await Task.Delay(RestartPause, token);
        }
    }

    private static string? DiskOf(string name) => name.Split('/').ElementAtOrDefault(1);

    private LocalNode Find(string name) => _nodes.Single(node => node.Name == name.Split('/')[0]);
}
