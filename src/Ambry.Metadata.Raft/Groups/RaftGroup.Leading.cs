using Ambry.Protocol;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Metadata.Raft.Groups;

/// <content>Leader operations: replication, reads, membership changes and leadership transfer.</content>
internal sealed partial class RaftGroup
{
    private const int TellTries = 5;

    private static readonly TimeSpan TellPause = TimeSpan.FromMilliseconds(100);

    private int _changes;

    /// <summary>Whether this leader is adding or removing a member.</summary>
    public bool IsChangingMembers => Volatile.Read(ref _changes) > 0;

    /// <summary>
    /// Appends an entry as the leader; completes when it is applied here. After any exception the entry may or may not
    /// be in the log; see <see cref="RaftProposal.MayBeAppended"/>.
    /// </summary>
    public async ValueTask ReplicateAsync(RaftProposal proposal, CancellationToken token)
    {
        var cluster = _cluster ?? throw new NotLeaderException();
        await cluster.ReplicateAsync(proposal, token).ConfigureAwait(false);
    }

    /// <summary>
    /// Completes when the local state has every change that any member acknowledged before the call: at once under a
    /// lease, otherwise after a majority responds. Returns false if this member does not lead or cannot confirm it.
    /// </summary>
    public ValueTask<bool> CanReadAsync(CancellationToken token)
    {
        if (!IsStarted || _cluster is not { } cluster || !cluster.TryGetLeaseToken(out _))
        {
            return ValueTask.FromResult(false);
        }

        // Every acknowledged change is covered by the read floor or was applied here first.
        long term = State.Term;
        if (!_lease.Holds(term) || State.Applied.Value < State.ReadFloor)
        {
            return HearMajorityAsync(cluster, term, token);
        }

        if (_lease.TryBeginRenewal(term))
        {
            _ = RenewAsync(cluster, term);
        }

        return ValueTask.FromResult(true);
    }

    public async ValueTask<MetadataError> AddMemberAsync(DataNodeId node, CancellationToken token)
    {
        if (!IsLeader || _cluster is not { } cluster)
        {
            return MetadataError.NoLeader;
        }

        return await ChangeAsync(
            async limit =>
                (Members.Contains(node) || await AddAsync(cluster, node, limit).ConfigureAwait(false))
                && await TellAllAsync(cluster, node, limit).ConfigureAwait(false),
            node,
            token).ConfigureAwait(false);
    }

    /// <summary>A leader that is to be removed steps down and returns NoLeader.</summary>
    public async ValueTask<MetadataError> RemoveMemberAsync(DataNodeId node, CancellationToken token)
    {
        if (!IsLeader || _cluster is not { } cluster)
        {
            return MetadataError.NoLeader;
        }

        if (!Members.Contains(node))
        {
            return MetadataError.None;
        }

        if (node == _parts.Self)
        {
            await ResignAsync(token).ConfigureAwait(false);
            return MetadataError.NoLeader;
        }

        return await ChangeAsync(
            async limit =>
                await cluster.RemoveMemberAsync(MemberSet.EndOf(node), limit).ConfigureAwait(false)
                && await TellAllAsync(cluster, null, limit).ConfigureAwait(false),
            node,
            token).ConfigureAwait(false);
    }

    /// <summary>Steps down if this member leads and is not the only one.</summary>
    public async ValueTask<bool> ResignAsync(CancellationToken token)
    {
        // Resign only locally: the library's remote call would deadlock if addressed to this member.
        if (!IsLeader || Members.Count < 2 || _cluster is not ICluster cluster)
        {
            return false;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(_parts.Timing.ElectionMax);
        try
        {
            return await cluster.ResignAsync(limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (!token.IsCancellationRequested)
        {
            Log.ResignFailed(_logger, failure, _parts.Shard);
            return false;
        }
    }

    /// <summary>
    /// After stepping down, votes and accepts entries but does not campaign until another member leads or all had time
    /// to try. Under load the old leader often campaigns first and would be re-elected.
    /// </summary>
    public async ValueTask StandBackAsync(CancellationToken token)
    {
        if (MustNotLead || !await TrySetStandbyAsync(isStandby: true, token).ConfigureAwait(false))
        {
            return;
        }

        try
        {
            long began = _parts.Time.GetTimestamp();
            while ((Leader is not { } leader || leader == _parts.Self)
                && _parts.Time.GetElapsedTime(began) < 2 * _parts.Timing.ElectionMax)
            {
                await Task.Delay(TellPause, _parts.Time, token).ConfigureAwait(false);
            }
        }
        finally
        {
            await TrySetStandbyAsync(isStandby: false, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Keeps voting and accepting entries, but never leads again.</summary>
    public async ValueTask DrainAsync(CancellationToken token)
    {
        _isDraining = true;
        await ResignAsync(token).ConfigureAwait(false);
        if (Members.Count > 1 && _cluster is { } cluster)
        {
            await cluster.EnableStandbyModeAsync(token).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Ensures that the members know the newest membership is committed, beyond a majority having the entry. A member
    /// refuses to vote if its membership lacks itself or the candidate, so the group might be unable to replace this
    /// leader. A new member must confirm; other unresponsive members learn it from the log.
    /// </summary>
    private async ValueTask<bool> TellAllAsync(RaftCluster cluster, DataNodeId? added, CancellationToken token)
    {
        long index = State.LastCommittedEntryIndex;
        if (_parts.Log.TermAt(index) is not { } term)
        {
            return false;
        }

        while (added is { } node && !cluster.Members.Any(m => MemberSet.NodeOf(m.EndPoint) == node))
        {
            await Task.Delay(KickPause, _parts.Time, token).ConfigureAwait(false);
        }

        bool[] told = await Task.WhenAll(
            cluster.Members.Where(member => member.IsRemote).Select(
                member => TellAsync(
                    member, index, term, MemberSet.NodeOf(member.EndPoint) == added, token))).ConfigureAwait(false);
        return added is null || told.Length > 0 || Members.Count == 1;
    }

    private async Task<bool> TellAsync(
        IRaftClusterMember member, long index, long term, bool isRequired, CancellationToken token)
    {
        for (int tries = 1; isRequired || tries <= TellTries; tries++)
        {
            // The current term may be another leader's by now, and nothing may be sent under it.
            if (!IsLeader || State.LedTerm is not { } led)
            {
                throw new NotLeaderException();
            }

            try
            {
                var answer = await member.AppendEntriesAsync<RaftLogItem, RaftLogItem[]>(
                    led, [], index, term, index, token).ConfigureAwait(false);
                if (answer.Value.Result is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm)
                {
                    return true;
                }
            }
            catch (Exception failure) when (!token.IsCancellationRequested)
            {
                Log.RoundFailed(_logger, failure, _parts.Shard);
            }

            await Task.Delay(TellPause, _parts.Time, token).ConfigureAwait(false);
        }

        return false;
    }

    /// <summary>False when the library has stopped, or the member must not lead anyway.</summary>
    private async ValueTask<bool> TrySetStandbyAsync(bool isStandby, CancellationToken token)
    {
        await _life.WaitAsync(token).ConfigureAwait(false);
        try
        {
            if (_isDisposed || _cluster is not { } cluster || HasGivenUp() || MustNotLead)
            {
                return false;
            }

            return isStandby
                ? await cluster.EnableStandbyModeAsync(token).ConfigureAwait(false)
                : await cluster.RevertToNormalModeAsync(token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OperationCanceledException || !token.IsCancellationRequested)
        {
            Log.ResignFailed(_logger, failure, _parts.Shard);
            return false;
        }
        finally
        {
            _life.Release();
        }
    }

    private async Task RenewAsync(RaftCluster cluster, long term)
    {
        await HearMajorityAsync(cluster, term, CancellationToken.None).ConfigureAwait(false);
        _lease.EndRenewal();
    }

    /// <summary>
    /// Forces a replication round. Its completion proves nothing: a majority must confirm this leader in requests sent
    /// after this call began.
    /// </summary>
    private async ValueTask<bool> HearMajorityAsync(RaftCluster cluster, long term, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(_parts.Timing.ReadTimeout);
        var began = _clock.Now;
        try
        {
            while (cluster.TryGetLeaseToken(out _) && State.Term == term)
            {
                if (MajorityAsked(term) is { } asked && asked.Timestamp >= began.Timestamp)
                {
                    await State.Applied.WaitAsync(State.ReadFloor, limit.Token).ConfigureAwait(false);
                    _lease.Renew(term, asked);
                    return true;
                }

                await cluster.ForceReplicationAsync(limit.Token).ConfigureAwait(false);
            }

            return false;
        }
        catch (Exception failure) when (!token.IsCancellationRequested)
        {
            Log.BarrierFailed(_logger, failure, _parts.Shard);
            return false;
        }
    }

    private LeaseInstant? MajorityAsked(long term) =>
        _confirmed.MajorityAsked(term, _parts.Members.Effective.Nodes, _parts.Self, _clock.Now);

    private async ValueTask<MetadataError> ChangeAsync(
        Func<CancellationToken, Task<bool>> change, DataNodeId node, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(_parts.Timing.MemberTimeout);
        Interlocked.Increment(ref _changes);
        try
        {
            return await change(limit.Token).ConfigureAwait(false) ? MetadataError.None : MetadataError.Unavailable;
        }
        catch (RaftCluster<RaftClusterMember>.ConcurrentMembershipModificationException)
        {
            return MetadataError.Busy;
        }
        catch (Exception failure) when (!token.IsCancellationRequested)
        {
            Log.MemberChangeFailed(_logger, failure, _parts.Shard, node.ToString());
            return IsLeader ? MetadataError.Unavailable : MetadataError.NoLeader;
        }
        finally
        {
            Interlocked.Decrement(ref _changes);
        }
    }
}
