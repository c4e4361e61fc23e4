using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>Decides whether a leader may serve a read: by its lease, or by asking a majority. Thread safe.</summary>
internal sealed class LeaderReads(RaftGroup group, RaftGroupSetup setup, LeaseClock clock, ILogger logger)
{
    private readonly ReadLease _lease = new(clock, setup.Timing.ReadLease);
    private readonly ConfirmedMembers _confirmed = new();

    public LeaseInstant Now => clock.Now;

    /// <summary>The age of the newest requests that a majority accepted in a term.</summary>
    public TimeSpan SinceConfirmed(long term) => _lease.Age(term);

    /// <summary>
    /// Completes when the local state has every change that any member acknowledged before the call: at once under a
    /// lease, otherwise after a majority responds. Returns false if this member does not lead or cannot confirm it.
    /// </summary>
    public ValueTask<bool> CanReadAsync(CancellationToken token)
    {
        if (!group.IsStarted || group.Cluster is not { IsLeader: true } cluster)
        {
            return ValueTask.FromResult(false);
        }

        // Every acknowledged change is covered by the read floor or was applied here first.
        long term = group.State.Term;
        if (!_lease.Holds(term) || group.State.Applied.Value < group.State.ReadFloor)
        {
            return ConfirmLeadershipAsync(cluster, term, token);
        }

        if (_lease.TryBeginRenewal(term))
        {
            _ = RenewAsync(cluster, term);
        }

        return ValueTask.FromResult(true);
    }

    /// <summary>Starts a round of heartbeats now, if this member leads.</summary>
    public void Renew()
    {
        if (group is { IsLeader: true, Cluster: { } cluster })
        {
            _ = ConfirmLeadershipAsync(cluster, group.State.Term, CancellationToken.None).AsTask();
        }
    }

    public void OnConfirmed(Heartbeat heartbeat)
    {
        _confirmed.Add(heartbeat);
        if (heartbeat.Term is { } term && MajorityAsked(term) is { } asked)
        {
            _lease.Renew(term, asked);
        }
    }

    private async Task RenewAsync(IConsensus cluster, long term)
    {
        await ConfirmLeadershipAsync(cluster, term, CancellationToken.None).ConfigureAwait(false);
        _lease.EndRenewal();
    }

    /// <summary>
    /// Forces a replication round. Its completion proves nothing: a majority must confirm this leader in requests sent
    /// after this call began.
    /// </summary>
    private async ValueTask<bool> ConfirmLeadershipAsync(IConsensus cluster, long term, CancellationToken token)
    {
        using var late = new CancellationTokenSource(setup.Timing.ReadTimeout, setup.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        var began = clock.Now;
        try
        {
            while (cluster.IsLeader && group.State.Term == term)
            {
                if (MajorityAsked(term) is { } asked && asked.Timestamp >= began.Timestamp)
                {
                    await group.State.Applied.WaitAsync(group.State.ReadFloor, limit.Token).ConfigureAwait(false);
                    _lease.Renew(term, asked);
                    return true;
                }

                await cluster.ForceReplicationAsync(limit.Token).ConfigureAwait(false);
            }

            return false;
        }
        catch (Exception failure) when (!token.IsCancellationRequested)
        {
            Log.BarrierFailed(logger, failure, setup.Shard);
            return false;
        }
    }

    private LeaseInstant? MajorityAsked(long term) =>
        _confirmed.MajorityAsked(term, setup.Members.Effective.Nodes, setup.Self, clock.Now);
}
