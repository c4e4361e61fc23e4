namespace Ambry.Server;

/// <summary>
/// Rotates passes among a disk's stores. A store's passes start at least an interval apart. Not thread safe.
/// </summary>
internal sealed class StoreRotation(HostedDisk disk, TimeSpan interval, TimeProvider time)
{
    private readonly Dictionary<HostedReplica, DateTimeOffset> _beganAt = [];
    private HostedReplica? _current;
    private int _next;

    /// <summary>
    /// The replica whose pass is running, or else the next due one, whose pass then starts. Null if none is due.
    /// </summary>
    public HostedReplica? Current
    {
        get
        {
            if (_current is not null && !_current.IsRunning)
            {
                EndPass();
            }

            IReadOnlyList<HostedReplica> replicas = disk.Replicas;
            for (int i = 0; _current is null && i < replicas.Count; i++)
            {
                _next %= replicas.Count;
                HostedReplica candidate = replicas[_next++];
                if (candidate.IsRunning && IsDue(candidate))
                {
                    Forget(replicas);
                    _beganAt[candidate] = time.GetUtcNow();
                    _current = candidate;
                }
            }

            return _current;
        }
    }

    public void EndPass() => _current = null;

    private void Forget(IReadOnlyList<HostedReplica> present)
    {
        foreach (HostedReplica gone in _beganAt.Keys.Except(present).ToList())
        {
            _beganAt.Remove(gone);
        }
    }

    private bool IsDue(HostedReplica replica)
    {
        DateTimeOffset now = time.GetUtcNow();
        return !_beganAt.TryGetValue(replica, out DateTimeOffset began) || now < began || now - began >= interval;
    }
}
