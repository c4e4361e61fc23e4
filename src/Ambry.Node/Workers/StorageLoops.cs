using Ambry.Protocol;
using Ambry.Server;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.Workers;

/// <summary>
/// Runs the workers of a storage node. When its disks change, starts loops for new workers and stops those of removed
/// ones. One caller at a time.
/// </summary>
internal sealed class StorageLoops(
    StorageNode node,
    bool hasRemotePeers,
    WorkerRegistry registry,
    TimeProvider time,
    ILogger logger,
    CancellationToken stopping) : IAsyncDisposable
{
    private readonly Dictionary<NodeWorker, BackgroundLoop> _loops = [];

    /// <summary>Reconciles the loops with the node's current workers.</summary>
    public async ValueTask FollowAsync()
    {
        IReadOnlyList<NodeWorker> workers = node.Workers;
        foreach (NodeWorker worker in workers.Where(worker => !_loops.ContainsKey(worker)))
        {
            WorkerStatus status = registry.Add(worker.Name, worker.Backlog);
            LoopInterval interval = IntervalOf(worker.Kind);
            if (worker.PollsPeers && hasRemotePeers)
            {
                interval = interval.OrEveryTick();
            }

            _loops.Add(worker, new BackgroundLoop(status, worker.RunOnceAsync, interval, time, logger, stopping));
        }

        await StopAsync([.. _loops.Keys.Except(workers)]);
    }

    public ValueTask DisposeAsync() => StopAsync([.. _loops.Keys]);

    private static LoopInterval IntervalOf(NodeWorkerKind kind) => kind switch
    {
        // Bounds the reaction time to a disk fault; an idle check costs nothing.
        NodeWorkerKind.Disk => LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1)).OrUntilWork(),

        // Short, because callers wait for a replica to catch up; a check costs nothing.
        NodeWorkerKind.LifeCycle => LoopInterval.AfterEveryRun(TimeSpan.FromMilliseconds(250)).OrUntilWork(),

        // The original Ambry's interval; it bounds the log scan after a crash. Under load every flush has work, so the
        // loop must always pause.
        NodeWorkerKind.IndexFlush => LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(60)),

        // How often to check for reclaimable garbage. The check costs nothing unless a store is due; then it reads an
        // index.
        NodeWorkerKind.Compaction => LoopInterval.AfterEveryRun(TimeSpan.FromMinutes(10)),

        // A check costs nothing while the disk has room.
        NodeWorkerKind.Space => LoopInterval.AfterEveryRun(TimeSpan.FromMilliseconds(500)).OrUntilWork(),

        // The worker schedules its peers itself; this bounds the scheduling delay.
        NodeWorkerKind.Replication => LoopInterval.WhenIdle(TimeSpan.FromMilliseconds(50)).OrUntilWork(),

        // The rate limit paces a running pass; starting the next one is not urgent.
        NodeWorkerKind.Scrub or NodeWorkerKind.HardDelete or NodeWorkerKind.Summary =>
            LoopInterval.WhenIdle(TimeSpan.FromMinutes(1)),
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "Not a kind of worker."),
    };

    private async ValueTask StopAsync(NodeWorker[] workers)
    {
        foreach (NodeWorker worker in workers)
        {
            if (_loops.Remove(worker, out BackgroundLoop? loop))
            {
                await loop.DisposeAsync();
                registry.Remove(loop.Status);
            }
        }
    }
}
