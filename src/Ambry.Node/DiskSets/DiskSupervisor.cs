using Ambry.Configuration;
using Ambry.Node.Local;
using Ambry.Node.Workers;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.DiskSets;

/// <summary>
/// Keeps one folder of a set in service. It closes the node of a disk that fails or is wiped, so that the disk can be
/// unmounted, and opens a node again when the disk returns or an empty one takes its place. One caller at a time.
/// </summary>
internal sealed class DiskSupervisor(RunningSet set, SetSlot slot, LocalNodes local)
{
    public static readonly LoopInterval Interval = LoopInterval.AfterEveryRun(TimeSpan.FromSeconds(1)).OrUntilWork();

    /// <summary>A failed disk is probed again within this time, so a short stall closes nothing.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(7);

    /// <summary>A mirror serves nothing until its failed half is closed.</summary>
    private static readonly TimeSpan MirrorGrace = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RetryPauseMin = TimeSpan.FromSeconds(2);

    /// <summary>Each opening scans the newest segments of the disk.</summary>
    private static readonly TimeSpan RetryPauseMax = TimeSpan.FromMinutes(1);

    /// <summary>How long the stop of the process waits for a disk that had failed before.</summary>
    private static readonly TimeSpan CloseLimit = TimeSpan.FromSeconds(2);

    private readonly TimeProvider _time = local.Process.Time;
    private readonly ILogger _logger = local.Process.Logs.CreateLogger("Ambry.Host.Disks");
    private Task _change = Task.CompletedTask;
    private FolderFacts? _lastFacts;
    private long? _failingSince;
    private long _triedAt;
    private TimeSpan _retryPause;

    /// <summary>Opens the node that the start has given the folder. A failure becomes the slot's fault.</summary>
    public Task StartAsync(CancellationToken stopping)
    {
        if (slot.Entry is null)
        {
            LogFault(slot.Fault!);
            return Task.CompletedTask;
        }

        return _change = OnOwnThreadAsync(() => OpenAsync(stopping));
    }

    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        if (slot.Open is null && slot.Fault is not (SetRules.Retired or SetRules.RetiredAndEmpty))
        {
            WorkerStatus.KeepActive();
        }

        // A closing node may still write by path, so not even a new disk is admitted before it has ended.
        if (!_change.IsCompleted)
        {
            return 0;
        }

        FolderFacts facts = await slot.Folder.SurveyAsync(readsMap: false).WaitAsync(token);
        if (slot.Open is not { } node)
        {
            await AdmitAsync(facts, token);
        }
        else if (FindFault(node, facts) is { } fault)
        {
            WorkerStatus.KeepActive();
            Report(fault);
            slot.Open = null;
            _change = OnOwnThreadAsync(() => CloseAsync(node));
        }

        _lastFacts = facts;
        return 0;
    }

    /// <summary>Call it after the last run has ended.</summary>
    public async Task StopAsync()
    {
        await _change.WaitAsync(slot.Fault is null ? Timeout.InfiniteTimeSpan : CloseLimit, _time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (slot.Open is { } node)
        {
            slot.Open = null;
            await OnOwnThreadAsync(() => CloseAsync(node))
                .WaitAsync(_failingSince is null ? Timeout.InfiniteTimeSpan : CloseLimit, _time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Opening and closing call the file system directly, which may hang.</summary>
    private Task OnOwnThreadAsync(Func<Task> work) => local.Process.Machine.Files.StartBlockingAsync(async () =>
    {
        await work();
        return true;
    });

    private string? FindFault(SetNode node, FolderFacts facts)
    {
        if (set.Roster.IsRetired(node.Id))
        {
            return SetRules.Retired;
        }

        if (facts.Fault is null && (facts.Kind != FolderKind.Labelled || facts.Label!.Node != node.Id
            || facts.IsLabelLost || SetRules.FindStranger(set.Roster, facts.Label) is not null))
        {
            return $"no longer holds the disk of node {node.Id}";
        }

        if (facts.Fault is not null)
        {
            node.Storage?.SuspectDisks();
        }

        bool isSpare = set.Roster is { IsMirror: true } roster && roster.Survivor?.Node != node.Id
            && set.Nodes.Any(other => other != node && other.CanGoOnAlone);
        string? fault = node.Fault ?? facts.Fault ?? (isSpare && node.Hangs ? "hangs" : null);
        _failingSince = fault is null ? null : _failingSince ?? _time.GetTimestamp();
        if (fault is not null)
        {
            WorkerStatus.KeepActive();
        }

        return _failingSince is { } since && _time.GetElapsedTime(since) >= (isSpare ? MirrorGrace : Grace)
            ? fault
            : null;
    }

    private async Task AdmitAsync(FolderFacts facts, CancellationToken token)
    {
        // Somebody may still be deleting or copying the files.
        if (_lastFacts is not { } last || last.Kind != facts.Kind || !last.Entries.SequenceEqual(facts.Entries)
            || (facts.Kind == FolderKind.Labelled && _time.GetElapsedTime(_triedAt) < _retryPause))
        {
            return;
        }

        string? fault;
        try
        {
            fault = await set.AdmitAsync(slot, facts);
        }
        catch (Exception failure) when (failure is IOException or StartupException)
        {
            fault = $"cannot be written: {failure.Message}";
            PauseLonger();
        }

        if (fault is not null)
        {
            slot.Folder.Dispose();
            Report(fault);
            return;
        }

        Log.DiskAdmitted(
            _logger, facts.Folder, facts.Kind == FolderKind.Labelled ? "again" : "now", slot.Entry!.Node);
        PauseLonger();
        _change = OnOwnThreadAsync(() => OpenAsync(token));
    }

    private void PauseLonger()
    {
        bool wasLongAgo = _retryPause == TimeSpan.Zero || _time.GetElapsedTime(_triedAt) > 2 * RetryPauseMax;
        _retryPause = wasLongAgo ? RetryPauseMin : Backoff.Doubled(_retryPause, RetryPauseMax);
        _triedAt = _time.GetTimestamp();
    }

    private async Task OpenAsync(CancellationToken token)
    {
        try
        {
            _failingSince = null;
            slot.Open = await SetNode.OpenAsync(local, slot.Folder.Path, slot.Entry!.Node, token);
        }
        catch (Exception fault) when (!token.IsCancellationRequested)
        {
            Report($"does not open: {fault.Message.TrimEnd('.')}");
            PauseLonger();
            Release();
        }
    }

    private async Task CloseAsync(SetNode node)
    {
        await node.CloseAsync();
        Release();
    }

    private void Release()
    {
        slot.Entry = null;
        slot.Folder.Dispose();
    }

    private void Report(string fault)
    {
        if (slot.Fault != fault)
        {
            slot.Fault = fault;
            LogFault(fault);
        }
    }

    private void LogFault(string fault)
    {
        // A stale half needs no operator, and opens within seconds.
        if (fault != MirrorRules.Waits)
        {
            Log.DiskOutOfService(_logger, slot.Folder.Path, fault);
        }
    }
}
