using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Server;

/// <summary>
/// Tracks one disk's health from calls and probes, and decides whether its replicas may serve. Thread safe: one lock,
/// <c>_gate</c>; the state is read without it.
/// </summary>
/// <remarks>
/// Read and write errors are counted separately. Page cache hits are ignored, because they succeed on a dead disk.
/// </remarks>
internal sealed class DiskHealth(string mountPath, DiskHealthOptions options, ILogger logger)
{
    private const int NotExaminedMax = 100;

    private readonly Lock _gate = new();

    // Guarded by _gate.
    private readonly HashSet<string> _notExamined = [];
    private volatile DiskState _state;
    private volatile string? _reason;
    private volatile bool _suspect;
    private volatile bool _isUnprobed;
    private volatile Doubt _doubt;
    private int _readErrors;
    private int _writeErrors;

    // Guarded by _gate. The space that a refused write needed; the disk counts as full until that much is free.
    private long _bytesWanted;

    private enum Doubt
    {
        None,
        Raised,
        Probing,
        Answered,
    }

    public string MountPath => mountPath;

    public DiskState State => _state;

    public string? Reason => _reason;

    /// <summary>Whether a fault has occurred since the last probe began.</summary>
    public bool IsSuspect => _suspect;

    /// <summary>Whether the process was idle since the last probe. The device may then sleep, or have failed.</summary>
    public bool IsUnprobed => _isUnprobed;

    /// <summary>
    /// Whether the disk still serves after a fault that no probe has judged. Faults that go on after a passed probe, as
    /// at a bad sector, raise no new doubt until <see cref="OnQuiet"/>.
    /// </summary>
    public bool IsInDoubt => _doubt is Doubt.Raised or Doubt.Probing && _state is DiskState.Healthy or DiskState.Full;

    public ProcessActivity? Activity { get; init; }

    /// <summary>Records the start of a store's call that needs the device.</summary>
    public void OnUse() => Activity?.Note();

    public void OnIdle() => _isUnprobed = true;

    public bool Refuses(ReplicaOperation operation) => _state switch
    {
        DiskState.Failed => true,
        DiskState.ReadOnly => operation != ReplicaOperation.Get,
        _ => false,
    };

    /// <summary>Whether a read queue this long should take no new downloads. The disk stays healthy.</summary>
    public bool IsOverloadedBy(TimeSpan readBacklog, bool hasPeers) =>
        readBacklog >= (hasPeers ? options.ReadBacklogMaxWithPeers : options.ReadBacklogMax);

    public void OnRead()
    {
        if (Volatile.Read(ref _readErrors) != 0)
        {
            Volatile.Write(ref _readErrors, 0);
        }
    }

    public void OnWritten()
    {
        if (Volatile.Read(ref _writeErrors) != 0)
        {
            Volatile.Write(ref _writeErrors, 0);
        }
    }

    /// <summary>Logs a name that cannot be examined, once. Its caller may go on without the file.</summary>
    public void OnNotExamined(string path, IOException fault)
    {
        lock (_gate)
        {
            if (_notExamined.Count < NotExaminedMax && _notExamined.Add(path))
            {
                Log.FileNotExamined(logger, mountPath, path, fault.Message);
            }
        }
    }

    /// <summary>Records a failed call.</summary>
    /// <param name="bytes">The space that the call needed.</param>
    public void OnFault(IOException exception, bool isWrite, long bytes)
    {
        DiskFault fault = DiskException.FaultOf(exception);
        if (fault == DiskFault.None)
        {
            return;
        }

        OnUse();
        lock (_gate)
        {
            if (fault == DiskFault.Full)
            {
                _bytesWanted = Math.Max(_bytesWanted, bytes);
                if (_state == DiskState.Healthy)
                {
                    SetLocked(DiskState.Full, exception.Message);
                }

                return;
            }

            SuspectLocked();
            int errors = isWrite ? Interlocked.Increment(ref _writeErrors) : Interlocked.Increment(ref _readErrors);
            if (fault is DiskFault.Hung or DiskFault.Gone || errors >= options.ConsecutiveErrorsMax)
            {
                SetLocked(StateOf(fault), exception.Message);
            }
        }
    }

    /// <summary>Records a fault that a call outside the stores has met.</summary>
    public void OnOutsideFault()
    {
        OnUse();
        lock (_gate)
        {
            SuspectLocked();
        }
    }

    /// <summary>Records that the last probe is a while ago. Without a fault since, the next one raises doubt.</summary>
    public void OnQuiet()
    {
        lock (_gate)
        {
            _doubt = _doubt == Doubt.Answered && !_suspect ? Doubt.None : _doubt;
        }
    }

    /// <summary>Marks the start of a probe. Later faults trigger another one.</summary>
    public void OnProbing()
    {
        lock (_gate)
        {
            _suspect = false;
            _doubt = _doubt == Doubt.Raised ? Doubt.Probing : _doubt;
        }
    }

    /// <param name="hungCalls">Any hung call keeps the disk out of service, because late writes may still land.</param>
    public void OnProbed(DiskProbeResult result, long freeBytes, int hungCalls)
    {
        lock (_gate)
        {
            if (result.Fault is null && hungCalls > 0)
            {
                SetLocked(DiskState.Failed, $"{hungCalls} calls have not been answered");
            }
            else if (result.Fault is { } fault)
            {
                SetLocked(StateOf(fault), result.Reason);
            }
            else if (freeBytes < _bytesWanted)
            {
                SetLocked(DiskState.Full, $"{freeBytes} bytes are free, {_bytesWanted} were asked for");
            }
            else
            {
                _bytesWanted = 0;
                Volatile.Write(ref _readErrors, 0);
                Volatile.Write(ref _writeErrors, 0);
                SetLocked(DiskState.Healthy, null);
            }

            _isUnprobed = false;
            _doubt = _doubt == Doubt.Probing ? Doubt.Answered : _doubt;
        }
    }

    public void OnNotOpened(Exception exception)
    {
        lock (_gate)
        {
            SetLocked(DiskState.Failed, $"did not open: {exception.Message}");
        }
    }

    private static DiskState StateOf(DiskFault fault) => fault switch
    {
        DiskFault.Full => DiskState.Full,
        DiskFault.ReadOnly => DiskState.ReadOnly,
        _ => DiskState.Failed,
    };

    private void SuspectLocked()
    {
        _suspect = true;
        _doubt = _doubt == Doubt.None ? Doubt.Raised : _doubt;
    }

    private void SetLocked(DiskState state, string? reason)
    {
        _reason = reason;
        if (_state == state)
        {
            return;
        }

        _state = state;
        switch (state)
        {
            case DiskState.Healthy:
                Log.DiskHealthy(logger, mountPath);
                break;
            case DiskState.Full:
                Log.DiskFull(logger, mountPath, reason);
                break;
            default:
                Log.DiskBad(logger, mountPath, state, reason);
                break;
        }
    }
}
