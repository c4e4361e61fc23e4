using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Maintains the summaries of one disk's stores, a step for each in turn. It rests as long as a step took, so the
/// checks after a start leave at least half of the disk's time to clients. Not thread safe.
/// </summary>
internal sealed class SummaryWorker(HostedDisk disk, TimeProvider time, ILogger logger)
{
    /// <summary>A faster step has not waited for a hard disk.</summary>
    private static readonly TimeSpan RestMin = TimeSpan.FromMilliseconds(50);

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        int done = 0;
        foreach (HostedReplica replica in disk.Replicas.Where(replica => replica.IsRunning))
        {
            long began = time.GetTimestamp();
            try
            {
                done += await replica.Store!.MaintainSummaryAsync(token);
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                MaintenanceFaults.Report(replica, e, logger);
            }

            if (time.GetElapsedTime(began) is var took && took >= RestMin)
            {
                await Task.Delay(took, time, token);
            }
        }

        return done;
    }
}
