using System.Collections.Concurrent;
using System.Diagnostics;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Faults.Disks;
using Ambry.Host;
using Ambry.Host.Serving;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Cluster;
using Ambry.Node.Formation;
using Ambry.Testing.Processes;

namespace Ambry.SystemTests.Shapes;

/// <summary>One server of a <see cref="ShapedStore"/>: in this process, or a published program.</summary>
internal sealed class StoreMachine(string root, int disks)
{
    public const string Token = "the-token-of-the-tests";

    public static readonly IReadOnlyDictionary<string, string> Variables = new Dictionary<string, string>
    {
        ["AMBRY_ACCESS_KEY"] = AmbryProcess.AccessKey,
        ["AMBRY_SECRET_KEY"] = AmbryProcess.SecretKey,
        ["AMBRY_ADMIN_TOKEN"] = Token,
    };

    private readonly ConcurrentDictionary<string, DiskSwitch> _switches = [];
    private CancellationTokenSource? _stop;
    private Task _serving = Task.CompletedTask;

    public string Root => root;

    public string Host { get; set; } = "127.0.0.1";

    public int Port { get; set; } = FreePorts.Next([.. Enumerable.Range(NodePorts.Distance, 4)]);

    public string Url => $"http://{Host}:{Port}";

    public string Admin { get; } = $"127.0.0.1:{FreePorts.Next()}";

    public List<string> Folders { get; } = [.. Enumerable.Range(1, disks).Select(number => $"{root}/d{number}")];

    /// <summary>Null while the machine has served only in this process.</summary>
    public Launcher? Process { get; private set; }

    public bool IsRunning => _stop is not null;

    /// <summary>Whether the server sees that its folders are on one device.</summary>
    public bool SeesDevices { get; set; }

    public TimeSpan ElectionTimeout { get; set; } = TestNode.ElectionTimeout;

    /// <summary>The folders whose switch also covers the files outside their replicas.</summary>
    public HashSet<string> WholeDisks { get; } = [];

    public DiskSwitch SwitchOf(string folder) => _switches.GetOrAdd(folder, _ => new DiskSwitch());

    /// <param name="programs">Null to serve in this process.</param>
    public void Start(string[] words, string? programs)
    {
        CancellationToken stop = (_stop = new CancellationTokenSource()).Token;
        _serving = Task.Run(() => programs is null ? ServeAsync(words, stop) : RunAsync(programs, words, stop));
    }

    /// <exception cref="StartupException">The server has refused to start.</exception>
    public Task ThrowIfEndedAsync() => _serving.IsCompleted ? _serving.WaitAsync(Poll.Limit) : Task.CompletedTask;

    public async Task StopAsync()
    {
        using CancellationTokenSource? stop = Interlocked.Exchange(ref _stop, null);
        if (stop is not null)
        {
            await stop.CancelAsync();
            await Task.WhenAny(_serving).WaitAsync(Poll.Limit);
            _serving = Task.CompletedTask;
        }
    }

    private async Task RunAsync(string programs, string[] words, CancellationToken stop)
    {
        var start = new ProcessStartInfo($"{programs}/ambry", words);
        Variables.ToList().ForEach(variable => start.Environment[variable.Key] = variable.Value);
        await using var process = Process = new Launcher(start.FileName) { Limit = Timeout.InfiniteTimeSpan };
        process.Start(start);
        await process.WaitForExitAsync(stop);
        throw new StartupException(process.Output.ToString());
    }

    public async Task<ServerOptions> ReadOptionsAsync(string[] words, CancellationToken stop)
    {
        var (parsed, error) = CommandLine.Parse(words);
        error.ShouldBeNull();
        ServerMode mode = ServerCommand.IsCluster(parsed.CommandResult) ? ServerMode.Cluster : ServerMode.Minio;
        ServerOptions read =
            ServerOptionsReader.Read(await ServerStart.ReadAsync(mode, parsed, Variables, stop)).Require();
        return read with
        {
            MetadataStore = read.MetadataStore with { ElectionTimeout = ElectionTimeout },
            DiskSet = read.DiskSet is { } set && !SeesDevices
                ? set with { FindDevice = folder => new FolderDevice(folder, [folder]) }
                : read.DiskSet,
        };
    }

    private async Task ServeAsync(string[] words, CancellationToken stop)
    {
        var server = new ServerProcess(await ReadOptionsAsync(words, stop))
        {
            IsOwn = OwnInstruments.Claim(),
            Layer = disk => disk.Name.EndsWith(DevLayout.MountPath, StringComparison.Ordinal)
                ? new FaultyDisk(disk, SwitchOf(Path.GetDirectoryName(disk.Name)!))
                : WholeDisks.Contains(disk.Name) ? new FaultyDisk(disk, SwitchOf(disk.Name)) : disk,
        };
        await server.ServeAsync(stop);
    }
}
