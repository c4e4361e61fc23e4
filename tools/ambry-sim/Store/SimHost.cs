using Ambry.Configuration;
using Ambry.Host;
using Ambry.Node.DiskSets;
using Ambry.Node.Formation;
using Ambry.Node.Restore;
using Ambry.Testing.Peers;

namespace Ambry.Simulator.Store;

/// <summary>A machine with its drives, on which one process at a time runs.</summary>
/// <param name="skew">How far its clock is ahead.</param>
internal sealed class SimHost(SimWorld world, string name, TimeSpan skew)
{
    public SimWorld World => world;

    public string Name => name;

    public TimeSpan Skew => skew;

    public List<SimDrive> Drives { get; } = [];

    /// <summary>Null while the host is off.</summary>
    public SimProcess? Process { get; private set; }

    /// <summary>Whether the running process ignores this disk, because it or its predecessor is retired.</summary>
    public bool HasRetired(SimDrive drive) => Process?.Node?.Folders.Any(
        folder => folder.Folder == drive.Path && folder.Fault is SetRules.Retired or SetRules.RetiredAndEmpty) == true;

    /// <summary>The seed of a new cluster, which its machines would agree on over HTTP.</summary>
    public static StoreSeed Form(SimWorld world)
    {
        ServerOptions options = world.Shape.OptionsOf(world.Hosts[0], AcceptedLoss.None);
        ClusterSeed seed = ClusterSeeds.Create(
            [
                .. options.Line!.Line.Machines.Select(machine => (machine, (IReadOnlyList<OfferedDisk>)
                    [.. NodePorts.Choose(new(options.Line.Line, machine), [], machine.Folders.Count)
                        .Select(port => new OfferedDisk(port, SimDrive.CapacityBytes))])),
            ],
            world.Shape.Parity,
            _ => world.Shape.Shards,
            makesRing: true);
        return ClusterSeeds.ToStore(seed) with { StoreId = new SequentialIds(world.Random.Next()).NextId() };
    }

    /// <summary>Makes the empty folders a part of a cluster.</summary>
    public Task JoinAsync(StoreSeed seed) => RunCommandAsync(async (process, options) =>
    {
        using var folders = new SetFolders(options.Folders, process.Machine);
        await folders.WriteSeedAsync(seed, ClusterSeeds.NodesOf(options.Line!, seed.Layout));
        return true;
    });

    /// <exception cref="StartupException">The process has refused to start, and the host is off again.</exception>
    public async Task StartAsync(AcceptedLoss accepted = AcceptedLoss.None)
    {
        if (world.Shape.IsCluster && Drives.TrueForAll(drive => drive.IsBlank))
        {
            await JoinAsync(await FindSeedAsync());
        }

        world.Run.Note($"{name} starts");
        SimProcess process = Begin();
        try
        {
            await process.OpenAsync(world.Shape.OptionsOf(this, accepted));
        }
        catch (StartupException refusal)
        {
            process.Report("its start", refusal);
            world.Run.Write($"{name} refuses: {refusal.Message}");
            Kill();
            throw;
        }
    }

    public async Task StopAsync()
    {
        world.Run.Note($"{name} stops");
        await Process!.CloseAsync();
        Kill();
    }

    public void Kill(bool isPowerCut = false)
    {
        if (Process is { } process)
        {
            Process = null;
            process.End();
            Drives.ForEach(drive => drive.Remount(isPowerCut ? world.Random.Next() : null));
        }
    }

    /// <summary>`ambry restore` with all folders. Returns all lines that it prints.</summary>
    public Task<List<string>> RestoreAsync() => RunCommandAsync(async (process, options) =>
    {
        List<string> lines = [];
        var sources = new RestoreSources(File: null, Backup: null, Replicas: [], IsBackupOnly: false);
        await PrintAsync(await new FolderRestore(options, process.Machine, sources, PrintAsync).RunAsync(default));
        return lines;

        Task PrintAsync(string line)
        {
            lines.Add(line);
            world.Run.Write($"  restore: {line}");
            return Task.CompletedTask;
        }
    });

    private async Task<StoreSeed> FindSeedAsync()
    {
        while (!world.Serving.Any())
        {
            await world.WaitAsync(0.5);
        }

        return world.Serving.First().Node!.Disks!.Seed with { Exists = true };
    }

    private SimProcess Begin()
    {
        Process = new SimProcess(this, world.Random);
        world.Run.Processes.Add(Process);
        return Process;
    }

    private async Task<T> RunCommandAsync<T>(Func<SimProcess, ServerOptions, Task<T>> command)
    {
        SimProcess process = Begin();
        try
        {
            return await process.RunAsync(() => command(process, world.Shape.OptionsOf(this, AcceptedLoss.None)));
        }
        finally
        {
            Kill();
        }
    }
}
