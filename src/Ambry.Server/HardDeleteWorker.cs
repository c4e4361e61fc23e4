using Ambry.Protocol;
using Ambry.Store.Compaction;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Erases deleted blobs past their retention in the stores of one disk, sequentially and at a configured rate. Not
/// thread safe.
/// </summary>
public sealed class HardDeleteWorker
{
    // The most bytes that one erase journal covers, plus one record.
    private const long StepBytes = 1 << 20;

    private readonly StoreRotation _stores;
    private readonly CompactionThrottle _throttle;
    private readonly ILogger _logger;

    internal HardDeleteWorker(
        HostedDisk disk,
        MaintenanceOptions options,
        TimeProvider time,
        ILogger logger)
    {
        MountPath = disk.MountPath;
        _stores = new StoreRotation(disk, "erase.position", options.HardDeleteInterval, time, logger);
        _throttle = new CompactionThrottle(
            ThrottleOptions.Fixed(options.HardDeleteBytesPerSecond), latency: null, time);
        _logger = logger;
    }

    public string MountPath { get; }

    /// <summary>Erases the next batch and waits for the rate limit. Returns 1, or 0 if no store is due.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (await _stores.NextAsync(token) is not { Store: var store, Replica: var replica } pass)
        {
            return 0;
        }

        EraseStep step;
        try
        {
            step = await store.EraseDeletedAsync(pass.Position is [var lsn] ? lsn : 0, StepBytes, token);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // The disk's other stores must still be processed.
            MaintenanceFaults.Report(replica, e, _logger);
            step = new EraseStep(PeerError.ReplicaUnavailable);
        }

        await _stores.OnStepAsync([step.NextLsn], step.IsPassDone || step.Error != PeerError.None);
        await _throttle.SpendAsync(step.Bytes, token);
        return 1;
    }

    /// <inheritdoc cref="NodeMaintenance.OverwriteDeletedAsync"/>
    internal static async Task EraseNowAsync(HostedDisk disk, CancellationToken token)
    {
        foreach (HostedReplica replica in disk.Replicas)
        {
            var step = new EraseStep(PeerError.None);
            (long end, long erased) = (replica.Store?.LastLsn ?? 0, 0);
            do
            {
                step = replica is { IsRunning: true, Store: { } store }
                    ? await store.EraseDeletedNowAsync(step.NextLsn, 16 * StepBytes, token)
                    : new EraseStep(PeerError.ReplicaUnavailable);
                erased += step.Erased;
                if (step.Error != PeerError.None)
                {
                    throw new IOException($"partition {replica.Partition} was not overwritten: {step.Error}");
                }
            }
            while (!step.IsPassDone && step.NextLsn < end);

            if (erased > 0 && replica.Store is { } changed)
            {
                // Without a scan, the rest of a sealed tail would count as live content.
                await changed.CollectStatisticsAsync(throttle: null, token);
            }
        }
    }

    internal ValueTask SaveAsync() => _stores.SaveAsync();
}
