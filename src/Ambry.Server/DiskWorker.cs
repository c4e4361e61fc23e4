using Ambry.Disks;
using Ambry.Protocol;
using Ambry.Store;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Supervises one disk: probes it periodically and after faults, retries opening it, and reopens failed stores once it
/// is healthy. It skips stores that are quarantined or disabled after a bug. Not thread safe: one caller runs it about
/// every second.
/// </summary>
public sealed class DiskWorker
{
    /// <summary>A disk without a fault for this long after a probe has ended its series of faults.</summary>
    private static readonly TimeSpan QuietMin = TimeSpan.FromSeconds(2);

    private readonly HostedDisk _disk;
    private readonly Func<IReadOnlyList<HostedDisk>> _all;
    private readonly StoreOpener _opener;
    private readonly DataNodeId _node;
    private readonly DiskHealthOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly DiskProbe _probe;
    private readonly ProcessActivity _activity;
    private readonly Dictionary<HostedReplica, ReopenPause> _pauses = [];
    private readonly ReopenPause _diskPause;
    private readonly HashSet<HostedReplica> _stale = [];
    private long _probedTicks;
    private long _sweptAt;
    private bool _loggedAllOut;
    private Task _measuring = Task.CompletedTask;

    /// <param name="all">All disks of the node, this one too.</param>
    internal DiskWorker(
        HostedDisk disk, Func<IReadOnlyList<HostedDisk>> all, StoreOpener opener, StorageNodeSetup setup)
    {
        (_disk, _all, _opener, _node) = (disk, all, opener, setup.Node);
        (_options, _time, _logger) = (setup.Options.Disks, setup.Time, setup.Logger);
        _probe = new DiskProbe(_time);
        _activity = setup.Activity;

        // Retries as often as a bad disk is probed: the check is cheap, and an operator who mounts it is waiting.
        _diskPause = new ReopenPause(_options.ReopenPauseMin, _options.ProbeIntervalWhenBad, _time);
        Volatile.Write(ref _probedTicks, _time.GetUtcNow().UtcTicks);
    }

    public string MountPath => _disk.MountPath;

    /// <summary>The time since the device was last tested by a write. Any thread may read it.</summary>
    public TimeSpan ProbeAge => TimeSpan.FromTicks(_time.GetUtcNow().UtcTicks - Volatile.Read(ref _probedTicks));

    /// <summary>Each unfinished sweep lengthens the pause by a second, up to a minute.</summary>
    private bool IsSweepPauseOver => _disk.UnfinishedSweeps == 0
        || _time.GetElapsedTime(_sweptAt).TotalSeconds >= Math.Min(_disk.UnfinishedSweeps, 60);

    /// <summary>Runs the due probes and openings and returns their number.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        await _disk.EnterAsync();
        try
        {
            if (_disk.IsClosed)
            {
                return 0;
            }

            int done = _disk.Disk is null ? await OpenDiskAsync(token) : await ProbeWhenDueAsync();
            if (_disk.Health.State != DiskState.Healthy || _disk.Replicas.Any(NeedsOpening))
            {
                _activity.Note();
            }

            if (_disk is { NeedsSweep: true, Disk: not null, Health.State: DiskState.Healthy or DiskState.Full }
                && IsSweepPauseOver)
            {
                await StrayFolders.SweepAsync(_disk, _opener, deletesObsolete: true, _logger, token);
                _sweptAt = _time.GetTimestamp();
            }

            return done + await ReopenAsync(token);
        }
        finally
        {
            _disk.Exit();
        }
    }

    private async ValueTask<int> OpenDiskAsync(CancellationToken token)
    {
        if (!_diskPause.IsOver)
        {
            return 0;
        }

        _diskPause.OnTry();
        await _opener.OpenDiskAsync(_disk, token);
        return _disk.Disk is null ? 1 : 1 + await ProbeAsync();
    }

    private async ValueTask<int> ProbeWhenDueAsync()
    {
        TimeSpan age = ProbeAge;
        if (age >= QuietMin)
        {
            _disk.Health.OnQuiet();
        }

        if (_activity.IsIdle && _disk.Health is { State: DiskState.Healthy, IsSuspect: false })
        {
            _disk.Health.OnIdle();
            return await ProbeAsync(isPassive: age >= TimeSpan.Zero && age < _options.IdleProbeInterval);
        }

        TimeSpan interval = _disk.Health.State == DiskState.Healthy
            ? _options.ProbeInterval
            : _options.ProbeIntervalWhenBad;

        // A set plans by the free space. The call is not awaited, because a hung disk must still get its probe.
        if (_measuring.IsCompleted && _disk.Health.State == DiskState.Healthy
            && _opener.View.Layout.HardwareLayout.DiskSet is not null)
        {
            _measuring = _disk.MeasureAsync().AsTask();
        }

        // A time before the last probe means that the clock was set back.
        bool isDue = age >= interval || age < TimeSpan.Zero || _disk.Health.IsUnprobed || _disk.Health.IsInDoubt;
        return isDue || (_disk.Health.IsSuspect && _disk.Health.State == DiskState.Healthy) ? await ProbeAsync() : 0;
    }

    private async ValueTask<int> ProbeAsync(bool isPassive = false)
    {
        IDisk disk = _disk.Unobserved!;
        _disk.Health.OnProbing();
        bool hasReplica = _disk.Replicas.Any(r => r.Store is not null);
        TimeSpan limit = _disk.Health.IsUnprobed ? _options.SpinUpLimit : _options.ProbeLimit;
        DiskProbeResult result = await _probe.RunAsync(
            disk, hasReplica ? StoreOpener.PartitionsFolder : null, _disk.Mark, limit, isPassive);
        if (result.Fault is null or DiskFault.Full)
        {
            await _disk.MeasureAsync();
        }
        else if (result.Fault == DiskFault.Gone)
        {
            // Open files belong to the previous mount, where writes would be invisible.
            _stale.UnionWith(_disk.Replicas);
        }

        if (result.WasPassive)
        {
            return 0;
        }

        bool wasFull = _disk.Health.State == DiskState.Full;
        _disk.Health.OnProbed(result, _disk.FreeBytes, disk.HungCalls);
        if (wasFull && _disk.Health.State == DiskState.Healthy)
        {
            // A new replica that found no room need not wait out its pause.
            foreach (HostedReplica waiting in _disk.Replicas.Where(r => r is { Store: null, IsDamaged: false }))
            {
                _pauses.Remove(waiting);
            }
        }

        Volatile.Write(ref _probedTicks, _time.GetUtcNow().UtcTicks);
        bool allOut = _all().All(d => d.Health.State == DiskState.Failed);
        if (allOut && !_loggedAllOut)
        {
            Log.AllDisksOut(_logger, _node);
        }

        _loggedAllOut = allOut;
        return 1;
    }

    private async ValueTask<int> ReopenAsync(CancellationToken token)
    {
        int opened = 0;
        Forget();
        foreach (HostedReplica replica in _disk.Replicas.Where(NeedsOpening))
        {
            token.ThrowIfCancellationRequested();
            if (_disk.Disk is null || _disk.Health.State is DiskState.Failed or DiskState.ReadOnly
                || _disk.Disk.HungCalls > 0)
            {
                return opened;
            }

            ReopenPause pause = PauseOf(replica);
            if (pause.IsOver)
            {
                pause.OnTry();
                opened += await ReopenAsync(replica, pause, token) ? 1 : 0;
            }
        }

        return opened;
    }

    private void Forget()
    {
        if (_pauses.Count + _stale.Count == 0)
        {
            return;
        }

        foreach (HostedReplica gone in _pauses.Keys.Union(_stale).Except(_disk.Replicas).ToList())
        {
            _pauses.Remove(gone);
            _stale.Remove(gone);
        }
    }

    private bool NeedsOpening(HostedReplica replica)
    {
        if (replica.IsOutOfService || replica.IsStopped
            || (replica.IsDamaged && _pauses.TryGetValue(replica, out ReopenPause? pause) && pause.IsForever))
        {
            return false;
        }

        // An earlier attempt may have left the store closed.
        return replica.Store is not { } store || store.Status.State is StoreState.Failed or StoreState.Closed
            || (_stale.Contains(replica) && store.Status.State == StoreState.Running);
    }

    private async ValueTask<bool> ReopenAsync(HostedReplica replica, ReopenPause pause, CancellationToken token)
    {
        await _disk.CloseStoreAsync(replica, _logger);
        if (await IsFolderMissingAsync(replica))
        {
            // Opening would create an empty replica on whichever file system is mounted now.
            Log.ReplicaFolderMissing(_logger, replica.Partition, MountPath);
            return false;
        }

        switch (await _opener.OpenStoreAsync(_disk, replica, token))
        {
            case StoreOpening.Opened:
                _stale.Remove(replica);
                Log.ReplicaReopened(_logger, replica.Partition, MountPath);
                return true;
            case StoreOpening.TryAgain:
                WorkerStatus.Fail($"partition {replica.Partition} cannot be reopened");
                Log.ReplicaNotReopened(_logger, replica.Partition, MountPath, pause.Length);
                return false;
            default:
                pause.IsForever = true;
                return false;
        }
    }

    private async ValueTask<bool> IsFolderMissingAsync(HostedReplica replica)
    {
        if (replica.Store is null)
        {
            return false;
        }

        bool isEmpty = true;
        try
        {
            await _disk.Disk!.CallAsync(calls => isEmpty = calls.ListFiles(replica.Folder).Count == 0);
        }
        catch (IOException)
        {
            // The disk's health has recorded the fault. Retry later.
            isEmpty = true;
        }

        return isEmpty;
    }

    private ReopenPause PauseOf(HostedReplica replica)
    {
        if (!_pauses.TryGetValue(replica, out ReopenPause? pause))
        {
            pause = new ReopenPause(_options.ReopenPauseMin, _options.ReopenPauseMax, _time);
            _pauses.Add(replica, pause);
        }

        return pause;
    }

    /// <summary>
    /// A delay that doubles with each attempt. It resets after an idle time of its length plus the maximum.
    /// </summary>
    private sealed class ReopenPause(TimeSpan min, TimeSpan max, TimeProvider time)
    {
        private long _triedAt;

        public TimeSpan Length { get; private set; }

        public bool IsForever { get; set; }

        public bool IsOver => Length == TimeSpan.Zero || time.GetElapsedTime(_triedAt) >= Length;

        public void OnTry()
        {
            bool isLongAgo = time.GetElapsedTime(_triedAt) >= Length + max;
            TimeSpan next = Length == TimeSpan.Zero || isLongAgo ? min : Length * 2;
            Length = next < max ? next : max;
            _triedAt = time.GetTimestamp();
        }
    }
}
