using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Host.Serving;

/// <summary>
/// Sizes the thread pool of a single process that is not embedded: one thread per core, and more if reads block. The
/// runtime still adds a thread when the pool makes no progress. One loop uses an instance.
/// </summary>
internal sealed class PoolThreads
{
    /// <summary>Twice the reads that a disk's own threads have in flight.</summary>
    internal const int BlockedThreadsMax = 16;

    private static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1)).OrUntilWork();

    private bool _hasGrown;

    /// <summary>Allows more threads once reads turn out to block. A disk's first read decides that.</summary>
    /// <param name="readsMayBlock">See <see cref="ServerNode.ReadsMayBlock"/>.</param>
    public BackgroundLoop Watch(Func<bool> readsMayBlock, WorkerRegistry workers, ILogger logger)
    {
        return new BackgroundLoop(workers.Add("pool threads"), LookAsync, Interval, TimeProvider.System, logger);

        ValueTask<int> LookAsync(CancellationToken token)
        {
            if (!_hasGrown && readsMayBlock())
            {
                Grow(logger);
            }

            return default;
        }
    }

    private void Grow(ILogger logger)
    {
        _hasGrown = true;
        ThreadPool.GetMinThreads(out int workers, out int completionPorts);

        // The runtime refuses if the operator has fixed the number of threads.
        if (ThreadPool.SetMinThreads(workers + BlockedThreadsMax, completionPorts))
        {
            Log.ReadsBlock(logger, workers + BlockedThreadsMax);
        }
    }
}
