using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// The locally damaged blobs and their retry times. Bounded. No I/O; the caller supplies the time. Thread safe, under
/// <c>_gate</c>.
/// </summary>
internal sealed class RepairQueue(Backoff backoff, ProcessActivity? activity = null)
{
    /// <summary>More damaged blobs indicate a bad disk, which must be replaced, rather than a bad sector.</summary>
    public const int MaxBlobs = 1024;

    /// <summary>With exponential back-off this spans a few minutes, enough for a peer to restart.</summary>
    public const int MaxAttempts = 8;

    /// <summary>Longer than a path, a cable or a controller takes to recover.</summary>
    public static readonly TimeSpan UnreadPause = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<BlobId, (TimeSpan DueAt, int Attempts)> _blobs = [];

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _blobs.Count;
            }
        }
    }

    /// <summary>Returns false if the queue is full. A blob that is already queued counts as accepted.</summary>
    public bool TryAdd(BlobId id, TimeSpan dueAt)
    {
        activity?.Note();
        lock (_gate)
        {
            if (_blobs.ContainsKey(id))
            {
                return true;
            }

            if (_blobs.Count == MaxBlobs)
            {
                return false;
            }

            _blobs.Add(id, (dueAt, 0));
            return true;
        }
    }

    /// <summary>A blob that is due; it stays until <see cref="OnDone"/> or too many failures.</summary>
    public BlobId? Next(TimeSpan now)
    {
        lock (_gate)
        {
            foreach ((BlobId id, (TimeSpan dueAt, int _)) in _blobs)
            {
                if (dueAt <= now)
                {
                    return id;
                }
            }

            return null;
        }
    }

    public void OnDone(BlobId id)
    {
        lock (_gate)
        {
            _blobs.Remove(id);
        }
    }

    /// <summary>Records that no peer supplied the blob. Returns false if the repair is abandoned.</summary>
    public bool OnFailed(BlobId id, TimeSpan now)
    {
        lock (_gate)
        {
            if (!_blobs.TryGetValue(id, out (TimeSpan DueAt, int Attempts) entry))
            {
                return true;
            }

            int attempts = entry.Attempts + 1;
            if (attempts == MaxAttempts)
            {
                _blobs.Remove(id);
                return false;
            }

            _blobs[id] = (now + backoff.After(attempts), attempts);
            return true;
        }
    }
}
