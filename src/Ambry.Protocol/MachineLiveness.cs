using System.Collections.Concurrent;

namespace Ambry.Protocol;

/// <summary>
/// Tells which machines are silent. A process has one instance: each layer reports how its requests end, and profits
/// from the waits of the others. The result only orders and postpones requests; no quorum or repair depends on it.
/// Thread safe; each machine's state has its own lock.
/// </summary>
/// <param name="machineOf">Maps all nodes of one process to the same node. By default each node is a machine.</param>
public sealed class MachineLiveness(TimeProvider time, Func<DataNodeId, DataNodeId>? machineOf = null)
{
    /// <summary>A quicker failure is a refusal, such as that of a removed disk's port, and costs no wait.</summary>
    private static readonly TimeSpan WaitMin = TimeSpan.FromSeconds(0.25);

    /// <summary>The polls renew a finding sooner. Without them it must lapse, or nobody would ask again.</summary>
    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<DataNodeId, Machine> _machines = new();
    private int _unanswered;
    private int _changes;

    public TimeProvider Time => time;

    /// <summary>Changes whenever a machine is found silent or answers again, but not when a finding lapses.</summary>
    public int Changes => Volatile.Read(ref _changes);

    public bool IsSilent(DataNodeId node)
    {
        if (Volatile.Read(ref _unanswered) == 0)
        {
            return false;
        }

        Machine machine = MachineOf(node);
        lock (machine.Gate)
        {
            return machine.SilentAt is { } at && time.GetElapsedTime(at) < ValidFor;
        }
    }

    /// <summary>
    /// Any answer ends a silence. A request that waited in vain counts only if the machine has answered nothing since
    /// it was sent. One hung disk could explain it, so it takes such requests to two nodes, or one that needs no disk.
    /// </summary>
    /// <param name="sentAt">A timestamp of <see cref="Time"/>.</param>
    public void Report(DataNodeId node, PeerError error, long sentAt, bool needsDisk = true)
    {
        // Busy may come from this process's own queue.
        long now = time.GetTimestamp();
        if (error == PeerError.Busy || (error == PeerError.Unreachable && time.GetElapsedTime(sentAt, now) < WaitMin))
        {
            return;
        }

        Machine machine = MachineOf(node);
        lock (machine.Gate)
        {
            if (error != PeerError.Unreachable)
            {
                machine.AnsweredAt = Math.Max(machine.AnsweredAt, now);
                SetLocked(machine, silentAt: null);
            }
            else if (machine.AnsweredAt < sentAt && needsDisk && (machine.Missed ?? node) == node)
            {
                machine.Missed = node;
            }
            else if (machine.AnsweredAt < sentAt)
            {
                SetLocked(machine, silentAt: now);
            }
        }
    }

    private Machine MachineOf(DataNodeId node) =>
        _machines.GetOrAdd(machineOf?.Invoke(node) ?? node, static _ => new Machine());

    private void SetLocked(Machine machine, long? silentAt)
    {
        (long? earlier, machine.SilentAt, machine.Missed) = (machine.SilentAt, silentAt, null);
        if (earlier != silentAt)
        {
            Interlocked.Add(ref _unanswered, (silentAt is null ? 0 : 1) - (earlier is null ? 0 : 1));
            Interlocked.Increment(ref _changes);
        }
    }

    private sealed class Machine
    {
        public Lock Gate { get; } = new();

        public long AnsweredAt { get; set; } = long.MinValue;

        /// <summary>The only node that has left a request unanswered since the last answer or finding.</summary>
        public DataNodeId? Missed { get; set; }

        public long? SilentAt { get; set; }
    }
}
