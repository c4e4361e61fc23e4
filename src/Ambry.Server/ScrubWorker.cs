using Ambry.Protocol;
using Ambry.Store;
using Ambry.Store.Compaction;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Repeatedly verifies the stores of one disk, sequentially and at a configured rate. Not thread safe.
/// </summary>
public sealed class ScrubWorker
{
    // One second at the default rate, which bounds how long a compaction waits for the store.
    private const long StepBytes = 1 << 20;

    private readonly HostedDisk _disk;
    private readonly MaintenanceOptions _options;
    private readonly StoreRotation _stores;
    private readonly CompactionThrottle _throttle;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Action<BlobId>? _repair;

    internal ScrubWorker(
        HostedDisk disk,
        MaintenanceOptions options,
        TimeProvider time,
        ILogger logger,
        Action<BlobId>? repair)
    {
        MountPath = disk.MountPath;
        _stores = new StoreRotation(disk, "scrub.position", options.ScrubInterval, time, logger) { Loaded = Resume };
        _throttle = new CompactionThrottle(ThrottleOptions.Fixed(options.ScrubBytesPerSecond), latency: null, time);
        (_disk, _options, _time, _logger, _repair) = (disk, options, time, logger, repair);
    }

    public string MountPath { get; }

    /// <summary>
    /// Verifies the current store's next records and waits for the rate limit. Returns the record count, at least 1, or
    /// 0 if no store is due.
    /// </summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (await _stores.NextAsync(token) is not { Store: var store, Replica: var replica })
        {
            return 0;
        }

        long began = _time.GetTimestamp();
        ScrubStep step;
        try
        {
            step = await store.ScrubAsync(StepBytes, token);
            Repair(replica, store, step);
            if (step.IsPassDone)
            {
                await store.ScrubIndexAsync(_throttle, token);
            }
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            // The disk's other stores must still be scrubbed.
            MaintenanceFaults.Report(replica, e, _logger);
            step = new ScrubStep(PeerError.ReplicaUnavailable);
        }

        await _stores.OnStepAsync(ToPosition(store.Maintenance.Scrub), step.IsPassDone || step.Error != PeerError.None);
        await _throttle.SpendAsync(ChargeOf(step.Bytes, _time.GetElapsedTime(began)), token);
        return Math.Max(1, step.Records);
    }

    internal ValueTask SaveAsync() => _stores.SaveAsync();

    private static long[] ToPosition(ScrubPass? pass) => pass is null
        ? []
        :
        [
            pass.BeganAt.UtcTicks, pass.EndedAt?.UtcTicks ?? 0, pass.ReachedLsn, pass.LastLsn, pass.Records, pass.Bytes,
            pass.Damaged,
        ];

    private static void Resume(StorePass pass)
    {
        if (pass.Position is [var began, var ended, var reached, var last, var records, var bytes, var damaged])
        {
            DateTimeOffset? endedAt = ended == 0 ? null : new DateTimeOffset(ended, TimeSpan.Zero);
            pass.Store.ResumeScrub(
                new ScrubPass(new(began, TimeSpan.Zero), endedAt, last, records, bytes, damaged)
                {
                    ReachedLsn = reached,
                });

            // A restart forgets the damaged records and their repairs, so the next pass must find them soon.
            pass.IsDue |= damaged > 0 && pass.Turn == 0;
        }
    }

    /// <summary>
    /// The bytes that a step pays for at the configured rate: fewer, if the pass would otherwise not end in time. The
    /// step's own duration counts, but a busy disk keeps a quarter of its pause.
    /// </summary>
    private long ChargeOf(long bytes, TimeSpan took)
    {
        if (_options.ScrubPassTime is not { } limit)
        {
            return bytes;
        }

        long stored = _disk.Replicas.Sum(replica => replica.Store?.UsedBytes ?? 0);
        double seconds = limit.TotalSeconds * bytes / Math.Max(1, stored);
        return (long)Math.Min(bytes, Math.Max(seconds - took.TotalSeconds, seconds / 4) * _options.ScrubBytesPerSecond);
    }

    /// <summary>Asks peers for the blobs whose content was found damaged just now.</summary>
    private void Repair(HostedReplica replica, BlobStore store, in ScrubStep step)
    {
        if (_repair is null || !replica.HasPeers)
        {
            return;
        }

        foreach (DamagedRecord damaged in store.Maintenance.Damaged.TakeLast(step.Damaged))
        {
            if (damaged.Kind == StoreRecordKind.Put)
            {
                _repair(damaged.Id);
            }
        }
    }
}
