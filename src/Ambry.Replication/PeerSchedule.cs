using Ambry.Protocol;

namespace Ambry.Replication;

/// <summary>
/// Chooses the next peer to poll among those that are due and idle: first any that has waited too long, then the one
/// with the largest lag. No I/O; the caller supplies the time. Thread safe, under <c>_gate</c>.
/// </summary>
/// <param name="poll">The polling interval for a peer without new records.</param>
/// <param name="maxWait">A peer that has been due for longer goes first.</param>
internal sealed class PeerSchedule(TimeSpan poll, TimeSpan maxWait, Backoff backoff)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<DataNodeId, PeerTiming> _timings = [];

    /// <summary>Updates the peers. Existing ones keep their schedule; new ones are due at once.</summary>
    public void SetPeers(IReadOnlyCollection<DataNodeId> peers, TimeSpan now)
    {
        lock (_gate)
        {
            foreach (DataNodeId gone in _timings.Keys.Except(peers).ToList())
            {
                _timings.Remove(gone);
            }

            foreach (DataNodeId peer in peers)
            {
                _timings.TryAdd(peer, new PeerTiming { DueAt = now });
            }
        }
    }

    /// <summary>Takes the most urgent peer exclusively, until <see cref="Release"/>.</summary>
    public DataNodeId? TryTake(TimeSpan now, Func<DataNodeId, bool> isAllowed)
    {
        lock (_gate)
        {
            DataNodeId? best = null;
            PeerTiming? bestTiming = null;
            foreach ((DataNodeId peer, PeerTiming timing) in _timings)
            {
                if (!timing.IsBusy && timing.DueAt <= now && isAllowed(peer)
                    && (bestTiming is null || IsMoreUrgent(timing, bestTiming, now)))
                {
                    (best, bestTiming) = (peer, timing);
                }
            }

            bestTiming?.IsBusy = true;
            return best;
        }
    }

    /// <summary>A round with the peer is over.</summary>
    public void Release(DataNodeId peer, in RoundOutcome outcome, TimeSpan now)
    {
        lock (_gate)
        {
            if (!_timings.TryGetValue(peer, out PeerTiming? timing))
            {
                return;
            }

            timing.IsBusy = false;
            if (outcome.Error != PeerError.None)
            {
                timing.Failures++;
                timing.DueAt = now + backoff.After(timing.Failures);
                return;
            }

            timing.Failures = 0;
            timing.LagBytes = outcome.LagBytes;
            timing.DueAt = outcome.NotBefore ?? (outcome.HasMore ? now : now + backoff.Spread(poll));
        }
    }

    /// <summary>Clears the back-off of a peer that has sent a request and so is alive.</summary>
    public void OnContact(DataNodeId peer, TimeSpan now)
    {
        lock (_gate)
        {
            if (_timings.TryGetValue(peer, out PeerTiming? timing) && timing.Failures > 0)
            {
                timing.Failures = 0;
                if (now < timing.DueAt)
                {
                    timing.DueAt = now;
                }
            }
        }
    }

    /// <summary>Whether the last round with a peer succeeded, or none has failed yet.</summary>
    public bool IsUp(DataNodeId peer)
    {
        lock (_gate)
        {
            return !_timings.TryGetValue(peer, out PeerTiming? timing) || timing.Failures == 0;
        }
    }

    private bool IsMoreUrgent(PeerTiming one, PeerTiming other, TimeSpan now)
    {
        bool oneWaits = now - one.DueAt > maxWait;
        bool otherWaits = now - other.DueAt > maxWait;
        return oneWaits != otherWaits ? oneWaits
            : oneWaits || one.LagBytes == other.LagBytes ? one.DueAt < other.DueAt
            : one.LagBytes > other.LagBytes;
    }

    private sealed class PeerTiming
    {
        public TimeSpan DueAt { get; set; }

        public bool IsBusy { get; set; }

        public int Failures { get; set; }

        public long LagBytes { get; set; }
    }
}

/// <summary>The result of a round with one peer.</summary>
/// <param name="Error">An error of the whole round: the peer is unavailable.</param>
/// <param name="HasMore">Whether an immediate next round would bring more records.</param>
/// <param name="NotBefore">Overrides the time of the next round, unless null.</param>
internal readonly record struct RoundOutcome(
    PeerError Error, bool HasMore = false, long LagBytes = 0, TimeSpan? NotBefore = null);
