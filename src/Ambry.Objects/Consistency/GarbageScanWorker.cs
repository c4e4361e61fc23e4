using Ambry.Metadata;
using Ambry.Objects.Passes;
using Ambry.Protocol;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Objects.Consistency;

/// <summary>
/// Runs a deleting <see cref="GarbageScan"/> at an interval, on one gateway at a time, and stores its position so that
/// a restart continues the pass. It deletes no blob from before a restore, a rebuild or a rollback: see
/// <see cref="StoreProvenance"/>. One <see cref="RunOnceAsync"/> at a time.
/// </summary>
public sealed class GarbageScanWorker(
    GarbageScan scan, IMetadataStore metadata, GarbageScanSchedule schedule, TimeProvider time, ILogger logger)
{
    private const string SettingName = "mapping/scan";

    /// <summary>A few seconds of work at the default rate, which a restart repeats.</summary>
    private const int PageRecords = 256;

    /// <summary>Leaves five of 30 days for restarts, listings and the scan of references.</summary>
    private static readonly TimeSpan PassLength = TimeSpan.FromDays(25);

    /// <summary>A very long retention must not end the collection of garbage.</summary>
    private static readonly TimeSpan UndoWaitMax = TimeSpan.FromDays(90);

    private readonly WorkLease _lease =
        new(metadata.Settings, SettingName + "/lease", schedule.Worker, time, schedule.IsShared);

    private readonly SharedClock? _clock = schedule.IsShared ? new SharedClock(metadata.Settings, time) : null;

    private long _finishedAtTicks;

    /// <summary>The time since the last pass ended, or since the store was marked; null while unknown.</summary>
    public TimeSpan? Age => Volatile.Read(ref _finishedAtTicks) is > 0 and var ticks
        ? TimeSpan.FromTicks(Math.Max(0, time.GetUtcNow().UtcTicks - ticks))
        : null;

    /// <summary>Marks a store that has no provenance yet. Call it at the start of the process.</summary>
    public async ValueTask PrepareAsync(CancellationToken token)
    {
        try
        {
            await FindDueAsync(token);
        }
        catch (IOException)
        {
            // The next run writes the mark.
            return;
        }
    }

    /// <summary>Runs or continues a pass if one is due. Returns 0.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        bool isDue = false;
        try
        {
            var pass = await FindDueAsync(token);
            isDue = await IsClockRightAsync(isNeeded: pass is not null, token) && pass is not null;
            if (isDue && await pass!.RunAsync(ScanAsync, token) == LeaseOutcome.Lost)
            {
                Log.ScanInterrupted(logger, LeaseLostException.Text);
            }
        }
        catch (IOException fault)
        {
            WorkerStatus.Fail(fault.Message);

            // The metadata store logs its own outages.
            if (isDue)
            {
                Log.ScanInterrupted(logger, fault.Message);
            }
        }

        return 0;
    }

    /// <summary>To a clock that is a day ahead, the uploads in flight on other gateways look abandoned.</summary>
    private async ValueTask<bool> IsClockRightAsync(bool isNeeded, CancellationToken token)
    {
        if (_clock is null)
        {
            return true;
        }

        bool wasDisputed = _clock.IsDisputed;
        bool agrees = await _clock.AgreesAsync(isNeeded, token);
        if (_clock.IsDisputed && !wasDisputed)
        {
            Log.ClocksDiffer(logger);
        }

        return agrees;
    }

    private async ValueTask RequireRightClockAsync(CancellationToken token)
    {
        if (!await IsClockRightAsync(isNeeded: true, token))
        {
            throw new IOException("A gateway's clock has changed.");
        }
    }

    private async ValueTask<Pass<GarbageScanPass>?> FindDueAsync(CancellationToken token)
    {
        var markedAt = (await StoreProvenance.ReadAsync(metadata, time.GetUtcNow(), token)).MarkedAt;
        var setting = new PassSetting<GarbageScanPass>(
            metadata.Settings, SettingName, WorkJson.Default.GarbageScanPass, stored => stored ?? new(markedAt, null));
        return IsDue(Publish(await setting.ReadAsync(token)))
            ? new(_lease, setting) { Check = RequireRightClockAsync }
            : null;
    }

    /// <summary>A time far in the future comes from a wrong clock.</summary>
    private bool IsDue(GarbageScanPass state) =>
        state.Position is not null || (time.GetUtcNow() - state.FinishedAt).Duration() >= schedule.Interval;

    private GarbageScanPass Publish(GarbageScanPass state)
    {
        Volatile.Write(ref _finishedAtTicks, state.FinishedAt.UtcTicks);
        return state;
    }

    private async ValueTask ScanAsync(Pass<GarbageScanPass> pass, CancellationToken token)
    {
        GarbageScanPass begun = Publish(pass.State);
        if (!IsDue(begun))
        {
            return;
        }

        var options = new GarbageScanOptions
        {
            IsDryRun = false,
            IsAutomatic = true,
            BlobsPerSecond = schedule.BlobsPerSecond,
            PassLength = schedule.IsPaced ? PassLength : null,
            PageRecords = PageRecords,
            ListMax = 0,
        };
        if (metadata is ShardedMetadataStore { Trash.Policy: { Since: not null } undo })
        {
            // Each blob of a key that is often overwritten would cost a scan of all the key's rows.
            var buckets = await metadata.ListBucketsAsync(token);
            var longest = buckets.Select(undo.RetentionOf).Append(undo.Retention).Max();
            options.MinAge += longest < UndoWaitMax ? longest : UndoWaitMax;
        }

        ScanPosition[] resumed = begun.Position is { } first ? [first, .. begun.Others ?? []] : [];
        var progress = new GarbageScanProgress(resumed.Select(position => position.ToListPosition()))
        {
            FirstPartition = new PartitionId(begun.From ?? begun.Position?.Partition ?? 0),
        };

        // All partitions wait for the one save, so that none deletes on without the lease or a right clock.
        progress.Checkpoint = (_, _) => new(pass.ReachAsync(state => state.At(progress)));
        var report = await scan.RunAsync(options, progress, token);
        await pass.SaveAsync(_ => new GarbageScanPass(time.GetUtcNow(), null));
        Publish(pass.State);
        if (report.Of(GarbageScanResult.Withheld) is { Blobs: > 0 } withheld)
        {
            Log.GarbageWithheld(logger, withheld.Blobs, withheld.Bytes);
        }
    }
}

/// <param name="Interval">The pause between passes.</param>
/// <param name="BlobsPerSecond">0 for no limit.</param>
/// <param name="Worker">Identifies this process.</param>
/// <param name="IsShared">Whether other processes use the metadata store too.</param>
public sealed record GarbageScanSchedule(TimeSpan Interval, double BlobsPerSecond, Guid Worker, bool IsShared)
{
    /// <summary>Whether a large store exceeds the rate, so that a pass ends within 30 days.</summary>
    public bool IsPaced { get; init; }
}

/// <param name="FinishedAt">The end of the previous pass.</param>
/// <param name="Position">Null between passes.</param>
/// <param name="Others">The positions in later partitions that are scanned at the same time.</param>
/// <param name="From">The first of those partitions, which may have no position yet.</param>
internal sealed record GarbageScanPass(
    DateTimeOffset FinishedAt, ScanPosition? Position, ScanPosition[]? Others = null, uint? From = null)
{
    public GarbageScanPass At(GarbageScanProgress progress)
    {
        uint from = progress.CurrentFrom.Value;
        ScanPosition[] all =
            [.. progress.ToReport().Positions.Select(ScanPosition.Of).Where(at => at.Partition >= from)];
        return new(FinishedAt, all[0], all[1..], from);
    }
}

public sealed record ScanPosition(uint Partition, string Host, int Port, Guid Incarnation, long Lsn)
{
    public static ScanPosition Of(BlobListPosition at) =>
        new(at.Partition.Value, at.Node.Host, at.Node.Port, at.Token.Incarnation, at.Token.Lsn);

    public BlobListPosition ToListPosition() =>
        new(new PartitionId(Partition), new DataNodeId(Host, Port), new FindToken(Incarnation, Lsn));
}
