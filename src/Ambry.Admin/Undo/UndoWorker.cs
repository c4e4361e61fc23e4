using Ambry.Admin.Api;
using Ambry.Metadata;
using Ambry.Metadata.Undo;
using Ambry.Node.Workers;
using Ambry.Objects.Undo;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Admin.Undo;

/// <summary>
/// The worker `undo`, which runs where the system shard is led. It lets the disks know how much undo keeps, stores the
/// retention that they can afford, and sweeps. See ADR 0121. One run at a time.
/// </summary>
internal sealed class UndoWorker(ProcessView view, DiskSurvey disks, ILogger logger)
{
    /// <summary>Overwrites can fill a small disk within seconds.</summary>
    public static readonly LoopInterval Interval = LoopInterval.WhenFewerThan(4096, TimeSpan.FromSeconds(1));

    /// <summary>The rows may take a fiftieth of the smallest disk with metadata.</summary>
    private const int MetadataShare = 50;

    /// <summary>Below this, the metadata store is about to live on its reserve, which is for deletions.</summary>
    private const long MetadataFreeBytesMin = 8 << 20;

    /// <summary>A store with very many buckets runs less often.</summary>
    private const double TalliesPerSecond = 5000;

    /// <summary>How often the disks are asked while nothing is removed, and how often an idle process runs.</summary>
    private static readonly TimeSpan QuietInterval = TimeSpan.FromSeconds(15);

    private TrashSweep? _sweep;
    private DiskAnswers? _answers;
    private (long At, long Added, long Kept) _asked;
    private (long At, int Tallies)? _ran;
    private bool _isPressed;
    private volatile SpaceReport? _latest;

    /// <summary>Null unless this process sweeps. Thread safe.</summary>
    public SpaceReport? Latest => _latest;

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (view.Node.MetadataStore is not { Store: { Trash.Policy: { } policy } store } metadata || !metadata.Leads(0))
        {
            (_latest, _answers) = (null, null);
            return 0;
        }

        bool isIdle = view.Activity?.IsIdle == true;
        if (_ran is var (at, count) && view.Time.GetElapsedTime(at)
            < (isIdle ? QuietInterval : TimeSpan.FromSeconds(count / TalliesPerSecond)))
        {
            return 0;
        }

        try
        {
            return (int)Math.Min(int.MaxValue, await RunAsync(store, policy, token));
        }
        catch (IOException fault)
        {
            // The metadata store logs its own outages.
            WorkerStatus.Fail(fault.Message);
            return 0;
        }
    }

    private async Task<long> RunAsync(ShardedMetadataStore store, UndoPolicy policy, CancellationToken token)
    {
        var (tallies, isComplete) = await TrashSweep.ReadAsync(store, token);
        _ran = (view.Time.GetTimestamp(), tallies.Count + (await store.ListBucketsAsync(token)).Count);
        var processes = (await AskIfDueAsync(tallies, policy, token)).Processes;
        policy = await ConfigureAsync(store.Trash, policy, processes, token);
        TimeSpan? pressed = processes.Min(one => one.Pressed);
        long bytesMax = processes.Min(one => one.MetadataTotalBytes) / MetadataShare ?? long.MaxValue;

        _sweep ??= new TrashSweep(store, view.Time, logger);
        double spared = processes.Min(one => one.Pressed is null ? null : (double?)(one.SparedShare ?? 0)) ?? 0;
        _sweep.SparedBytes = (long)(spared * processes.Sum(one => one.StoredBytes));
        long released = await _sweep.RunAsync(tallies, policy, pressed, bytesMax, token);
        if (released > 0 && pressed < policy.Retention && !_isPressed
            && SpaceReports.KeptBytesOf(tallies) > _sweep.SparedBytes)
        {
            _isPressed = true;
            Log.UndoShortened(logger, pressed.Value, policy.Retention);
        }

        _isPressed &= policy.Affordable is not null;
        if (isComplete)
        {
            await _sweep.ForgetAsync(tallies, policy, token);
            _latest = await SpaceReports.OfAsync(store, tallies, processes, view.Time.GetUtcNow(), token);
        }

        return released;
    }

    private async Task<DiskAnswers> AskIfDueAsync(List<ShardTally> tallies, UndoPolicy policy, CancellationToken token)
    {
        var (added, kept) = (tallies.Sum(one => one.Tally.Added), SpaceReports.KeptBytesOf(tallies));
        if (_answers is not null && (added, kept) == (_asked.Added, _asked.Kept)
            && (kept == 0 || policy.Affordable is null) && view.Time.GetElapsedTime(_asked.At) < QuietInterval)
        {
            return _answers;
        }

        // An outdated total would overstate the share, and so the need for space.
        bool isGrowing = _answers is not null && added > _asked.Added;
        var processes = (await disks.AskAsync(new(), token)).Processes;
        long stored = processes.Sum(one => one.StoredBytes);
        var room = StoreRooms.Of(view.Node.Maps.Live.Current, [.. processes.SelectMany(one => one.Disks ?? [])]);
        var question = new SpaceQuestion((double)kept / Math.Max(1, stored), isGrowing)
        {
            RoomBytes = room?.Bytes,
            IsRoomAmple = room?.IsAmple == true,
        };
        _asked = (view.Time.GetTimestamp(), added, kept);
        return _answers = await disks.AskAsync(question, token);
    }

    /// <summary>Returns the policy that the disks ask for, also if a full metadata store cannot store it.</summary>
    private async Task<UndoPolicy> ConfigureAsync(
        Trash trash, UndoPolicy stored, IReadOnlyList<ProcessSpace> processes, CancellationToken token)
    {
        var retention = processes.Min(one => one.Retention) ?? stored.Retention;
        var wanted = stored with { Retention = retention, Affordable = processes.Min(one => one.Affordable) };
        bool wasOn = stored.Since is not null;
        bool isFull = processes.Min(one => one.MetadataFreeBytes) < MetadataFreeBytesMin * (wasOn ? 1 : 2);
        bool isOn = retention > TimeSpan.Zero && !isFull;
        if ((wanted != stored || isOn != wasOn)
            && await trash.ConfigureAsync(isOn, retention, wanted.Affordable, token) == MetadataError.None
            && wasOn && isFull)
        {
            Log.UndoPaused(logger);
        }

        return wanted;
    }
}
