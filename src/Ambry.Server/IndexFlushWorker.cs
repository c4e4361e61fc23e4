using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Flushes the stores' indexes periodically to shorten crash recovery. Durability does not depend on it, because the
/// index is derived from the log. Not thread safe.
/// </summary>
public sealed class IndexFlushWorker
{
    private readonly Func<IReadOnlyList<HostedReplica>> _replicas;
    private readonly ILogger _logger;
    private readonly Dictionary<HostedReplica, long> _flushedLsn = [];

    internal IndexFlushWorker(Func<IReadOnlyList<HostedReplica>> replicas, ILogger logger)
    {
        _replicas = replicas;
        _logger = logger;
    }

    /// <summary>Writes the index of every store that changed since the last round; returns how many it wrote.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int flushed = 0;
        IReadOnlyList<HostedReplica> replicas = _replicas();
        foreach (HostedReplica gone in _flushedLsn.Keys.Except(replicas).ToList())
        {
            _flushedLsn.Remove(gone);
        }

        foreach (HostedReplica replica in replicas)
        {
            token.ThrowIfCancellationRequested();
            flushed += await TryFlushAsync(replica, token) ? 1 : 0;
        }

        return flushed;
    }

    private async ValueTask<bool> TryFlushAsync(HostedReplica replica, CancellationToken token)
    {
        long lsn = replica.Store?.LastLsn ?? 0;
        if (replica.Store is null || !replica.IsRunning || _flushedLsn.GetValueOrDefault(replica) == lsn)
        {
            return false;
        }

        try
        {
            PeerError error = await replica.Store.FlushIndexAsync(token);
            if (error == PeerError.None)
            {
                _flushedLsn[replica] = lsn;
                return true;
            }

            WorkerStatus.Fail($"partition {replica.Partition}: {error}");
            Log.IndexNotFlushed(_logger, replica.Partition, error, null);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            WorkerStatus.Fail($"partition {replica.Partition}: {e.Message}");
            Log.IndexNotFlushed(_logger, replica.Partition, PeerError.ReplicaUnavailable, e);
        }

        return false;
    }
}
