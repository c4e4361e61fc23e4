using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;
using Ambry.Store.Index;
using Ambry.Store.Records;

namespace Ambry.Store.Compaction;

/// <summary>
/// Verifies every record, in LSN order, against its checksums and the index. It reports damage and never changes a
/// record. Too much damage in one pass quarantines the store. Index files are verified separately.
/// </summary>
internal sealed class Scrubber(
    StoreServices services, StoreLifecycle lifecycle, IndexedLog data, MaintenanceRunner maintenance)
{
    // The records of one step. The upper bound limits the time that a compaction waits.
    private const int StepRecordsMin = 256;
    private const int StepRecordsMax = 8192;

    // This many unreadable regions in a row mean a bad device rather than a bad sector. A region counts once, because
    // dozens of small records share a sector.
    private const int UnreadableMax = 8;
    private const int RegionBytes = 64 * 1024;

    // Only tasks of the maintenance runner use these fields.
    private int _unreadable;
    private LogPosition _unreadableAt;

    // Records of this pass that the device failed to read. They count against the disk, not towards quarantine.
    private long _deviceErrors;

    public ScrubTimes Times { get; } = new();

    /// <summary>Call it before the first step.</summary>
    public void Resume(ScrubPass pass)
    {
        if (maintenance.State.Scrub is not null || pass.LastLsn > data.LastLsn)
        {
            return;
        }

        // The damaged records are no longer known, so none counts towards quarantine and no record as verified.
        _deviceErrors = pass.Damaged;
        Times.AddStep(pass.ReachedLsn, pass.Damaged == 0 ? pass.BeganAt : ScrubTimes.Unknown, pass.EndedAt is not null);
        maintenance.State.Scrub = pass;
    }

    public ValueTask<ScrubStep> ScrubAsync(long maxBytes, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxBytes, 1);
        return maintenance.RunAsync(
            stop => ScrubStepAsync(maxBytes, stop), static error => new ScrubStep(error), token);
    }

    public async ValueTask<PeerError> ScrubIndexAsync(CompactionThrottle? throttle, CancellationToken token)
    {
        if (!lifecycle.TryEnter())
        {
            return PeerError.ReplicaUnavailable;
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token, maintenance.Closing);
        try
        {
            IndexScrub scrub = await data.Index.VerifyAsync(
                (bytes, waiting) => MaintenanceRunner.SpendAsync(throttle, bytes, waiting), stop.Token);
            services.Metrics.Scrubbed(services.Disk, scrub.Bytes);
            for (int i = 0; i < scrub.Rebuilt; i++)
            {
                services.Metrics.ScrubError(services.Disk);
            }

            return PeerError.None;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return PeerError.ReplicaUnavailable;
        }
        catch (IOException fault)
        {
            return lifecycle.OnFault(fault);
        }
        finally
        {
            lifecycle.Exit();
        }
    }

    /// <summary>Each step reads a whole index file, so a step over small records takes more of them.</summary>
    private static int RecordsOfStep(ScrubPass pass, long maxBytes) =>
        (int)Math.Clamp((double)maxBytes * pass.Records / Math.Max(1, pass.Bytes), StepRecordsMin, StepRecordsMax);

    private async ValueTask<ScrubStep> ScrubStepAsync(long maxBytes, CancellationToken token)
    {
        ScrubPass pass = BeginOrContinuePass();
        DateTimeOffset beganAt = services.Time.GetUtcNow();
        var batch = new List<IndexEntry>();
        long covered = pass.ReachedLsn < pass.LastLsn
            ? await data.Index.CollectSinceAsync(pass.ReachedLsn, RecordsOfStep(pass, maxBytes), batch, token)
            : pass.LastLsn;
        var step = new ScrubStep(PeerError.None);
        foreach (IndexEntry entry in batch)
        {
            token.ThrowIfCancellationRequested();
            if (entry.Lsn > pass.LastLsn || step.Bytes >= maxBytes)
            {
                // The rest is for the next step, or for the next pass.
                covered = entry.Lsn - 1;
                break;
            }

            long deviceErrors = _deviceErrors;
            (long bytes, string? damage) = await VerifyRecordAsync(entry, token);
            if (damage is not null && await IsReplacedAsync(entry, token))
            {
                // The blob was repaired, so its old record counts neither as damage nor as a device error.
                (damage, _deviceErrors) = (null, deviceErrors);
            }

            step = step with
            {
                Bytes = step.Bytes + bytes,
                Records = step.Records + 1,
                Damaged = step.Damaged + (damage is null ? 0 : 1),
            };
            if (damage is not null)
            {
                maintenance.ReportDamage(entry, damage);
            }
        }

        // Records that the index does not have yet are left to the next pass.
        bool isDone = covered >= pass.LastLsn || covered == pass.ReachedLsn;
        pass = pass with { ReachedLsn = Math.Min(covered, pass.LastLsn) };
        Times.AddStep(pass.ReachedLsn, beganAt, isDone);
        if (isDone)
        {
            services.Damaged.EndPass();
        }

        step = step with { IsPassDone = isDone };
        OnScrubbed(pass, step);
        return step;
    }

    private ScrubPass BeginOrContinuePass()
    {
        if (maintenance.State.Scrub is { EndedAt: null } pass)
        {
            return pass;
        }

        _deviceErrors = 0;
        return new ScrubPass(services.Time.GetUtcNow(), EndedAt: null, data.LastLsn, Records: 0, Bytes: 0, Damaged: 0);
    }

    private void OnScrubbed(ScrubPass pass, ScrubStep step)
    {
        pass = pass with
        {
            Records = pass.Records + step.Records,
            Bytes = pass.Bytes + step.Bytes,
            Damaged = pass.Damaged + step.Damaged,
            EndedAt = step.IsPassDone ? services.Time.GetUtcNow() : null,
        };
        maintenance.State.Scrub = pass;
        services.Metrics.Scrubbed(services.Disk, step.Bytes);
        if (pass.EndedAt is { } ended)
        {
            Log.ScrubPassEnded(
                services.Logger, services.Name, pass.Records, pass.Bytes, pass.Damaged, ended - pass.BeganAt);
            if (pass.Damaged == 0)
            {
                // The errors that excluded segments from compaction were transient.
                maintenance.State.IncludeAll();
            }
        }

        if (pass.Damaged - _deviceErrors > services.Options.ScrubQuarantineThreshold)
        {
            lifecycle.Quarantine($"the scrubber found {pass.Damaged} damaged records");
        }
    }

    /// <summary>Returns the bytes read and a description of the damage, or null for an intact record.</summary>
    private async ValueTask<(long Bytes, string? Damage)> VerifyRecordAsync(IndexEntry entry, CancellationToken token)
    {
        try
        {
            long bytes = await RecordChecks.VerifyAsync(data.Log, entry, token);
            _unreadable = 0;
            services.Damaged.Remove(entry.Lsn);
            return (bytes, null);
        }
        catch (DiskException bad) when (bad.Fault == DiskFault.Device && IsBadSector(entry.Position))
        {
            // A bad sector damages this record only, and the store keeps running.
            return (RecordChecks.HeaderBytes + entry.SizeBytes, bad.Message);
        }
        catch (CorruptRecordException damage)
        {
            return (RecordChecks.HeaderBytes + entry.SizeBytes, damage.Message);
        }
    }

    /// <summary>Returns whether the blob has a newer PUT. The next compaction then drops this record.</summary>
    private async ValueTask<bool> IsReplacedAsync(IndexEntry entry, CancellationToken token) =>
        entry.Kind == StoreRecordKind.Put
        && await data.Index.FindAsync(entry.Id, StoreRecordKind.Put, token) is { } newest
        && newest.Lsn > entry.Lsn;

    private bool IsBadSector(LogPosition at)
    {
        if (_unreadable == 0 || at.Segment != _unreadableAt.Segment || at.Offset >= _unreadableAt.Offset + RegionBytes)
        {
            _unreadable++;
            _unreadableAt = at;
        }

        _deviceErrors++;

        return _unreadable < UnreadableMax;
    }
}
