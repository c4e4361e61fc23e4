using System.Diagnostics.Metrics;
using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node;

/// <summary>The options and services that all components of a node share. Immutable.</summary>
internal sealed class NodeContext(ServerOptions options, Machine machine, ILoggerFactory logs, IMeterFactory? meters)
{
    /// <summary>The budgets of the process with the folders of its disk set.</summary>
    public MemoryBudget Memory { get; } = MemoryOf(options);

    public ServerOptions Options { get; private set; } = options;

    public ILoggerFactory Logs { get; } = logs;

    /// <summary>Null disables metrics, which only a node without peers may do.</summary>
    public IMeterFactory? Meters { get; } = meters;

    public ComponentLifetime Lifetime { get; private set; } =
        new(
            new WorkerRegistry(machine.Time) { Activity = new(machine.Time, ProcessActivity.IdleAfter) },
            logs.CreateLogger("Ambry.Host.Components"));

    public ProcessActivity Activity => Lifetime.Workers.Activity;

    public Machine Machine { get; } = machine;

    public TimeProvider Time => Machine.Time;

    public IIdSource Ids => Machine.Ids;

    public ContentPool Content { get; } = new(PoolBytesOf(options), MemoryBudget.OfProcess.Growth);

    public ILogger WorkerLog { get; } = logs.CreateLogger("Ambry.Host.Workers");

    /// <summary>Completes with the reason if the process runs on a copy or has lost a folder. It then stops.</summary>
    public TaskCompletionSource<string> Refusal { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Returns the same services and lifetime with other options.</summary>
    public NodeContext With(ServerOptions changed)
    {
        var copy = (NodeContext)MemberwiseClone();
        copy.Options = changed;
        return copy;
    }

    /// <summary>Returns the context of one disk of a set, which has a lifetime of its own.</summary>
    public NodeContext ForDisk(ServerOptions own)
    {
        NodeContext copy = With(own);
        copy.Lifetime = new(Lifetime.Workers.For(own.DataFolder), Logs.CreateLogger("Ambry.Host.Components"));
        return copy;
    }

    /// <exception cref="StartupException">The <see cref="Refusal"/>, if there is one.</exception>
    public async Task ThrowIfRefusedAsync()
    {
        if (Refusal.Task.IsCompleted)
        {
            throw new StartupException(await Refusal.Task);
        }
    }

    /// <summary>Runs a worker until shutdown.</summary>
    public void Drive(string name, Func<CancellationToken, ValueTask<int>> runOnce, LoopInterval interval) =>
        Lifetime.Drive(name, runOnce, interval, Time, WorkerLog);

    /// <summary>Opens a node's folder until shutdown. Every write to it makes the process active.</summary>
    public IFolderDisk OpenFolder(bool writesDirectly) => Lifetime.Own(Machine.Files.Open(
        Options.DataFolder, MemoryBudget.OfProcess.DiskOptions(writesDirectly) with { OnWrite = Activity.Note }));

    private static MemoryBudget MemoryOf(ServerOptions options) =>
        MemoryBudget.OfProcess with { Disks = options.DiskSet?.Folders.Count ?? 0 };

    /// <summary>
    /// `ambry dev` keeps 1.5 times its budget, because allocations do not fill the slabs completely. A node learns its
    /// disks from the map later, so its pool allows for the most; it keeps only slabs that were needed.
    /// </summary>
    private static long PoolBytesOf(ServerOptions options) => !options.Plan.HasOwnMap
        ? (options.RouterMemoryBytes * 3 / 2) + (options.DiskSet is null ? 0 : MemoryOf(options).PeerContentBytes)
        : (options.Node is null ? 0 : (MemoryOf(options) with { Disks = int.MaxValue }).PeerContentBytes)
            + (options.Has(NodeRole.Gateway) ? options.RouterMemoryBytes : 0);
}
