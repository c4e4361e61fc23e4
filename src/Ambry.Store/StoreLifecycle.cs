using Ambry.Disks;
using Ambry.Log;
using Ambry.Protocol;

namespace Ambry.Store;

/// <summary>
/// Holds the state of a store and counts the operations in flight. Only a running store admits operations, and a store
/// never returns to that state. Thread safe.
/// </summary>
internal sealed class StoreLifecycle(StoreServices services, StoreStatus initial)
{
    private readonly Lock _gate = new();

    // Guarded by _gate.
    private StoreStatus _status = initial;
    private int _operations;
    private TaskCompletionSource? _drained;

    // Set while the disk or log is full, so that only the first refusal is logged.
    private bool _full;

    /// <summary>See <see cref="BlobStore.Changed"/>.</summary>
    public event Action? Changed;

    public StoreStatus Status
    {
        get
        {
            lock (_gate)
            {
                return _status;
            }
        }
    }

    /// <summary>Whether damaged files, and not the disk, have made the store fail.</summary>
    public bool FailedByDamage { get; private set; }

    /// <summary>Admits an operation, which must call <see cref="Exit"/> when it ends.</summary>
    public bool TryEnter()
    {
        lock (_gate)
        {
            if (_status.State != StoreState.Running)
            {
                return false;
            }

            _operations++;
            return true;
        }
    }

    public void Exit()
    {
        TaskCompletionSource? drained = null;
        lock (_gate)
        {
            _operations--;
            if (_operations == 0)
            {
                drained = _drained;
            }
        }

        drained?.TrySetResult();
    }

    /// <summary>Stops admitting operations. Returns false if the store is closed already.</summary>
    /// <param name="idle">Completes when the last admitted operation has ended.</param>
    public bool TryClose(out bool wasRunning, out Task idle)
    {
        lock (_gate)
        {
            wasRunning = _status.State == StoreState.Running;
            idle = Task.CompletedTask;
            if (_status.State == StoreState.Closed)
            {
                return false;
            }

            _status = new StoreStatus(StoreState.Closed, "closed");
            if (_operations > 0)
            {
                _drained = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                idle = _drained.Task;
            }
        }

        OnChanged();
        return true;
    }

    /// <summary>Called after an append or a change of state, without the lock.</summary>
    public void OnChanged() => Changed?.Invoke();

    public void OnRoom()
    {
        if (Volatile.Read(ref _full))
        {
            Volatile.Write(ref _full, false);
        }
    }

    /// <summary>Handles a disk fault. A full disk only refuses the change; any other fault fails the store.</summary>
    public PeerError OnFault(IOException fault)
    {
        if (fault is DiskFullException or LogFullException)
        {
            if (!Interlocked.Exchange(ref _full, true))
            {
                Log.DiskFull(services.Logger, services.Name, fault);
            }

            return PeerError.Full;
        }

        lock (_gate)
        {
            if (_status.State != StoreState.Running)
            {
                return PeerError.ReplicaUnavailable;
            }

            _status = new StoreStatus(StoreState.Failed, fault.Message);
            FailedByDamage = fault is CorruptRecordException;
        }

        OnChanged();
        Log.Failed(services.Logger, services.Name, fault.Message, fault);
        return PeerError.ReplicaUnavailable;
    }

    /// <summary>Takes a running store out of service because too many of its records are damaged.</summary>
    public void Quarantine(string reason)
    {
        lock (_gate)
        {
            if (_status.State != StoreState.Running)
            {
                return;
            }

            _status = new StoreStatus(StoreState.Quarantined, reason);
        }

        OnChanged();
        services.Metrics.Quarantined(services.Disk);
        Log.QuarantinedByScrub(services.Logger, services.Name, reason);
    }
}
