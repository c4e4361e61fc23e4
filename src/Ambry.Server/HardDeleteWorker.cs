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
    private long _nextLsn;

    internal HardDeleteWorker(
        HostedDisk disk,
        MaintenanceOptions options,
        TimeProvider time,
        ILogger logger)
    {
        MountPath = disk.MountPath;
        _stores = new StoreRotation(disk, options.HardDeleteInterval, time);
        _throttle = new CompactionThrottle(
            ThrottleOptions.Fixed(options.HardDeleteBytesPerSecond), latency: null, time);
        _logger = logger;
    }

    public string MountPath { get; }

    /// <summary>Erases the next batch and waits for the rate limit. Returns 1, or 0 if no store is due.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (_stores.Current is not { Store: { } store } replica)
        {
            return 0;
        }

        EraseStep step;
        try
        {
            step = await store.EraseDeletedAsync(_nextLsn, StepBytes, token);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // The disk's other stores must still be processed.
            MaintenanceFaults.Report(replica, e, _logger);
            step = new EraseStep(PeerError.ReplicaUnavailable);
        }

        _nextLsn = step.NextLsn;
        if (step.IsPassDone || step.Error != PeerError.None)
        {
            _nextLsn = 0;
            _stores.EndPass();
        }

        await _throttle.SpendAsync(step.Bytes, token);
        return 1;
    }
}
