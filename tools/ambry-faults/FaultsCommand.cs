using System.CommandLine;
using System.ComponentModel;
using System.Security.Cryptography;
using Ambry.Configuration;
using Ambry.Faults.Disks;
using Ambry.Faults.Load;
using Ambry.Faults.Local;
using Ambry.Faults.Plans;
using Ambry.Faults.Soak;
using Ambry.Faults.Targets;
using Ambry.Faults.Upgrade;
using Ambry.Host;
using Ambry.Host.Serving;
using Ambry.Protocol;

namespace Ambry.Faults;

/// <summary>The command line of the fault injector.</summary>
internal static class FaultsCommand
{
    private const int Failed = 1;
    private const int UsageError = 2;

    private static readonly Option<string> Length = new("--for")
    {
        Description = "How long faults are injected, such as 90s, 10m or 1h.",
        DefaultValueFactory = _ => "10m",
    };

    private static readonly Option<int> Seed = new("--seed")
    {
        Description = "Which plan is followed; the same one gives the same faults in the same order. Else a new one.",
        DefaultValueFactory = _ => Random.Shared.Next(1_000_000),
    };

    private static readonly Option<string[]> Kinds = new("--faults")
    {
        Description = $"Only these: {string.Join(", ", FaultKinds.All.Select(FaultKinds.NameOf))}.",
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<string?> Cluster = new("--cluster")
    {
        Description = "A test cluster of your own instead of a new one on this machine; docs/testing.md has the form "
            + "of the file. Keys come from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.",
        HelpName = "FILE",
    };

    private static readonly Option<string?> UpgradeFrom = new("--upgrade-from")
    {
        Description = "Instead of injecting faults, start a new cluster with this older `ambry` executable and "
            + "upgrade it node by node.",
        HelpName = "FILE",
    };

    private static readonly Option<string?> UpgradeTo = new("--upgrade-to")
    {
        Description = "The `ambry` executable that replaces the older one, such as a package's. Else this program's "
            + "own server.",
        HelpName = "FILE",
    };

    private static readonly Option<bool> UpgradeWithSecret = new("--upgrade-with-secret")
    {
        Description = "The older release requires the cluster secret already, so each node restarts only once.",
    };

    private static readonly Option<string?> Dir = new("--dir")
    {
        Description = "Where a new cluster keeps its data and logs, which then stay. Else a temporary folder, which "
            + "stays when something was found.",
    };

    private static readonly Option<string> Shape = new("--shape")
    {
        Description = "Of a new store: one-disk, disk-set (four disks), urls (three machines with two disks each) or "
            + "own-map.",
        DefaultValueFactory = _ => "own-map",
    };

    private static readonly Option<int> DataNodes = new("--data-nodes")
    {
        Description = "Of a new cluster.",
        DefaultValueFactory = _ => 3,
    };

    private static readonly Option<string?> Code = new("--code")
    {
        Description = "Gives a new cluster coded partitions too, such as 2+2, and by default a data node per fragment.",
        HelpName = "K+M",
    };

    private static readonly Option<int> MetadataNodes = new("--metadata-nodes")
    {
        Description = "Of a new cluster.",
        DefaultValueFactory = _ => 3,
    };

    private static readonly Option<string> LiveBytes = new("--objects")
    {
        Description = "How much all objects take that are there at one time.",
        DefaultValueFactory = _ => "1GiB",
    };

    private static readonly Option<int> Pace = new("--pace")
    {
        Description = "An extra pause of each client between requests, in milliseconds. It leaves a small machine "
            + "processor time for restarts.",
        HelpName = "MS",
    };

    private static readonly Option<bool> Soak = new("--soak")
    {
        Description = "With --shape urls: keep the default settings, take and restore backups, add a machine so that "
            + "data is recoded, and check that memory, threads and open files stay level.",
    };

    public static async Task<int> InvokeAsync(string[] args)
    {
        var disks = new DiskSwitches();
        Command server = ServerCommand.Create(disk => new FaultyDisk(disk, disks.For(disk.Name)));
        server.Hidden = true;
        var root = new RootCommand(
            "Puts a cluster under load, harms its nodes by a seeded plan, and checks that nothing acknowledged is lost "
            + "and that all that clients saw has one order.")
        {
            server, Length, Seed, Kinds, Cluster, UpgradeFrom, UpgradeTo, UpgradeWithSecret, Dir, DataNodes,
            MetadataNodes, LiveBytes, Code, Pace, Shape, Soak,
        };
        root.SetAction(RunAsync);
        ParseResult parsed = root.Parse(args);
        if (parsed.CommandResult.Command != server)
        {
            return await parsed.InvokeAsync();
        }

        ProcessRuntime.Apply(ProcessRuntime.ProfileOf(parsed));
        _ = FollowStarterAsync(disks);

        // A server exits by itself after draining in-flight requests.
        return await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
    }

    /// <summary>Reads disk states from the parent process, without which this process has no purpose.</summary>
    private static async Task FollowStarterAsync(DiskSwitches disks)
    {
        await Task.Run(() => disks.FollowAsync(Console.In));
        Environment.Exit(Failed);
    }

    private static async Task<int> RunAsync(ParseResult line, CancellationToken token)
    {
        try
        {
            CheckUpgrade(line);
            RunOptions options = ToOptions(line);
            bool isKept = line.GetValue(Dir) is not null;
            string folder = Path.GetFullPath(
                line.GetValue(Dir) ?? Directory.CreateTempSubdirectory("ambry-faults-").FullName);
            bool isClean = await RunAsync(line, options, folder, token);
            if (isClean && !isKept)
            {
                Directory.Delete(folder, recursive: true);
            }
            else if (!isClean)
            {
                Console.WriteLine($"Data and logs: {folder}. The same plan again: --seed {options.Seed}");
            }

            return isClean ? 0 : Failed;
        }
        catch (UsageFault fault)
        {
            Console.Error.WriteLine($"ambry-faults: {fault.Message}");
            return UsageError;
        }
    }

    private static async Task<bool> RunAsync(
        ParseResult line, RunOptions options, string folder, CancellationToken token)
    {
        try
        {
            RunReport report = line.GetValue(UpgradeFrom) is { } old
                ? await UpgradeAsync(Path.GetFullPath(old), line, options, folder, token)
                : await InjectAsync(line, options, folder, token);
            Console.Write(report);
            return report.IsClean;
        }
        catch (Exception fault) when (fault is FaultException or Win32Exception or OperationCanceledException)
        {
            Console.Error.WriteLine($"ambry-faults: {fault.Message}");
            return false;
        }
    }

    private static async Task<RunReport> InjectAsync(
        ParseResult line, RunOptions options, string folder, CancellationToken token)
    {
        await using IFaultTarget target = await OpenAsync(line, folder, options.AdminToken, token);
        if (!target.Nodes.Any(node => node.Faults.Overlaps(options.Kinds)))
        {
            throw new UsageFault("no node of this store takes any of these faults.");
        }

        using var clients = new ClientGroups(target.Gateways, failsOver: false, TimeProvider.System);
        await using SoakRun? soak =
            line.GetValue(Soak) ? new SoakRun((LocalCluster)target, folder, options, TimeProvider.System) : null;
        var run = new FaultRun(target, clients, options, Console.Out, TimeProvider.System) { Soak = soak };
        return await run.RunAsync(token);
    }

    private static async Task<RunReport> UpgradeAsync(
        string oldProgram, ParseResult line, RunOptions options, string folder, CancellationToken token)
    {
        SecretUse oldSecret = line.GetValue(UpgradeWithSecret) ? SecretUse.Required : SecretUse.None;
        await using var cluster = new UpgradeCluster(folder, ToShape(line), oldProgram, oldSecret, options.AdminToken)
        {
            NewProgram = line.GetValue(UpgradeTo) is { } program ? Path.GetFullPath(program) : null,
        };
        using var clients = new ClientGroups(cluster.Gateways, failsOver: true, TimeProvider.System);
        return await new UpgradeRun(cluster, clients, options, Console.Out, TimeProvider.System).RunAsync(token);
    }

    private static StoreShape ToKind(ParseResult line)
    {
        StoreShape kind = line.GetValue(Shape) switch
        {
            "one-disk" => StoreShape.OneDisk,
            "disk-set" => StoreShape.DiskSet,
            "urls" => StoreShape.Urls,
            "own-map" => StoreShape.OwnMap,
            _ => throw new UsageFault("--shape takes one-disk, disk-set, urls or own-map."),
        };
        if (line.GetValue(Soak) && kind != StoreShape.Urls)
        {
            throw new UsageFault("--soak needs --shape urls.");
        }

        Option[] others = kind == StoreShape.OwnMap ? [] : [Cluster, DataNodes, MetadataNodes, Code, UpgradeWithSecret];
        return others.FirstOrDefault(option => line.GetResult(option) is { Implicit: false }) is { } other
            ? throw new UsageFault($"--shape {line.GetValue(Shape)} cannot be combined with {other.Name}.")
            : kind;
    }

    private static LocalShape ToShape(ParseResult line)
    {
        var shape = new LocalShape(
            Between(line, DataNodes, LocalShape.NodesMax), Between(line, MetadataNodes, LocalShape.NodesMax))
        {
            Kind = ToKind(line),
        };
        if (line.GetValue(Code) is not { } text)
        {
            return shape;
        }

        if (!ErasureCode.TryParse(text, out ErasureCode code) || code.Width > LocalShape.NodesMax)
        {
            throw new UsageFault($"--code takes a code such as 2+2, with at most {LocalShape.NodesMax} fragments.");
        }

        int nodes = line.GetResult(DataNodes) is { Implicit: false } ? shape.DataNodes : code.Width;
        return nodes >= code.Width
            ? shape with { DataNodes = nodes, Code = code }
            : throw new UsageFault($"--code {code} needs at least {code.Width} data nodes.");
    }

    private static void CheckUpgrade(ParseResult line)
    {
        if (line.GetValue(UpgradeFrom) is not { } old)
        {
            if (line.GetValue(UpgradeWithSecret))
            {
                throw new UsageFault("--upgrade-with-secret needs --upgrade-from.");
            }

            if (line.GetValue(UpgradeTo) is not null)
            {
                throw new UsageFault("--upgrade-to needs --upgrade-from.");
            }

            return;
        }

        if (!File.Exists(old))
        {
            throw new UsageFault($"--upgrade-from takes an `ambry` executable; there is no file {old}.");
        }

        if (line.GetValue(UpgradeTo) is { } program && !File.Exists(program))
        {
            throw new UsageFault($"--upgrade-to takes an `ambry` executable; there is no file {program}.");
        }

        Option[] others = [Cluster, Kinds, Length, Code, Soak];
        if (others.FirstOrDefault(option => line.GetResult(option) is { Implicit: false }) is { } other)
        {
            throw new UsageFault($"--upgrade-from cannot be combined with {other.Name}.");
        }
    }

    private static async Task<IFaultTarget> OpenAsync(
        ParseResult line, string folder, string? adminToken, CancellationToken token)
    {
        if (line.GetValue(Cluster) is not { } path)
        {
            string? backups = line.GetValue(Soak) ? SoakRun.BackupFolderOf(folder) : null;
            return await LocalCluster.StartAsync(
                folder, ToShape(line) with { BackupFolder = backups }, adminToken, token);
        }

        if (line.GetValue(Code) is not null)
        {
            throw new UsageFault("--code applies only to a new cluster, not to --cluster.");
        }

        ClusterFile file;
        try
        {
            file = ClusterFile.Parse(await File.ReadAllTextAsync(path, token));
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or FaultException)
        {
            throw new UsageFault($"{path}: {fault.Message}");
        }

        var s3 = new S3Endpoint(
            file.Endpoint, file.Region, Variable("AWS_ACCESS_KEY_ID"), Variable("AWS_SECRET_ACCESS_KEY"));
        return new CommandTarget(file, s3);
    }

    /// <exception cref="UsageFault">A value is invalid.</exception>
    private static RunOptions ToOptions(ParseResult line)
    {
        var kinds = new List<FaultKind>();
        foreach (string name in (line.GetValue(Kinds) ?? []).SelectMany(names => names.Split(',')))
        {
            kinds.Add(FaultKinds.TryParse(name, out FaultKind kind)
                ? kind
                : throw new UsageFault(
                    $"'{name}' is no fault; there are {string.Join(", ", FaultKinds.All.Select(FaultKinds.NameOf))}."));
        }

        if (!Quantity.TryParseDuration(line.GetRequiredValue(Length), out TimeSpan length) || length <= TimeSpan.Zero)
        {
            throw new UsageFault("--for takes a duration such as 90s, 10m or 1h.");
        }

        if (line.GetValue(Pace) is < 0 or > 1000)
        {
            throw new UsageFault("--pace takes a number of milliseconds from 0 to 1000.");
        }

        return Quantity.TryParseBytes(line.GetRequiredValue(LiveBytes), out long bytes) && bytes > 0
            ? new RunOptions(
                length,
                line.GetValue(Seed),
                kinds.Count == 0 ? FaultKinds.All : kinds,
                bytes,
                ToKind(line) == StoreShape.OwnMap
                    ? Environment.GetEnvironmentVariable("AMBRY_ADMIN_TOKEN")
                    : Environment.GetEnvironmentVariable("AMBRY_ADMIN_TOKEN") is { Length: > 0 } given ? given
                    : RandomNumberGenerator.GetHexString(32))
            {
                Pace = TimeSpan.FromMilliseconds(line.GetValue(Pace)),
            }
            : throw new UsageFault("--objects takes a size such as 1GiB.");
    }

    private static int Between(ParseResult line, Option<int> option, int most) =>
        line.GetValue(option) is int value && value >= 1 && value <= most
            ? value
            : throw new UsageFault($"{option.Name} takes a number from 1 to {most}.");

    private static string Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value
        ? value
        : throw new UsageFault($"{name} is not set: the cluster's S3 clients need keys.");

    /// <summary>A usage error; nothing was started.</summary>
    private sealed class UsageFault(string message) : Exception(message);
}
