using System.Text.Json;
using Ambry.Metadata;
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

    private static readonly TimeSpan SavePeriod = TimeSpan.FromSeconds(5);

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
            bool hasPass = await FindDueAsync(token) is not null;
            isDue = await IsClockRightAsync(isNeeded: hasPass, token) && hasPass;
            if (isDue)
            {
                await _lease.TryRunAsync(RunPassAsync, token);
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

    private async ValueTask<GarbageScanPass?> FindDueAsync(CancellationToken token)
    {
        var now = time.GetUtcNow();
        var provenance = await StoreProvenance.ReadAsync(metadata, now, token);
        var stored = await metadata.Settings.FindAsync(SettingName, token);
        var pass = WorkJson.TryRead(stored?.Value, WorkJson.Default.GarbageScanPass)
            ?? new GarbageScanPass(provenance.MarkedAt, null);
        Volatile.Write(ref _finishedAtTicks, pass.FinishedAt.UtcTicks);

        // A time far in the future comes from a wrong clock.
        return pass.Position is not null || (now - pass.FinishedAt).Duration() >= schedule.Interval ? pass : null;
    }

    private async ValueTask RunPassAsync(CancellationToken token)
    {
        // Another gateway may have finished it before this one got the lease.
        if (await FindDueAsync(token) is not { } pass)
        {
            return;
        }

        long savedAt = time.GetTimestamp();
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

        ScanPosition[] resumed = pass.Position is { } first ? [first, .. pass.Others ?? []] : [];
        var progress = new GarbageScanProgress(resumed.Select(position => position.ToListPosition()))
        {
            FirstPartition = new PartitionId(pass.From ?? pass.Position?.Partition ?? 0),
        };
        var (gate, saving) = (new Lock(), Task.CompletedTask);
        progress.Checkpoint = async (_, stop) =>
        {
            // All partitions wait for the one check, so that none deletes on without the lease or a right clock.
            lock (gate)
            {
                bool isDue = saving.IsCompletedSuccessfully && time.GetElapsedTime(savedAt) >= SavePeriod;
                saving = isDue ? SaveAndCheckAsync(stop) : saving;
            }

            await saving;
        };

        async Task SaveAndCheckAsync(CancellationToken stop)
        {
            await SaveAsync(pass.At(progress), stop);
            savedAt = time.GetTimestamp();
            if (!await IsClockRightAsync(isNeeded: true, stop))
            {
                throw new IOException("A gateway's clock has changed.");
            }
        }

        var report = await scan.RunAsync(options, progress, token);
        await SaveAsync(new GarbageScanPass(time.GetUtcNow(), null), token);
        if (report.Of(GarbageScanResult.Withheld) is { Blobs: > 0 } withheld)
        {
            Log.GarbageWithheld(logger, withheld.Blobs, withheld.Bytes);
        }
    }

    private async ValueTask SaveAsync(GarbageScanPass pass, CancellationToken token)
    {
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(pass, WorkJson.Default.GarbageScanPass);
        var put = await metadata.Settings.PutAsync(SettingName, value, expectedVersion: null, token);
        if (put.Error != MetadataError.None)
        {
            throw new IOException($"The position cannot be stored: {put.Error}.");
        }

        Volatile.Write(ref _finishedAtTicks, pass.FinishedAt.UtcTicks);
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
