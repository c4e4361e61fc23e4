using Ambry.Protocol;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>Changes a group's membership on its leader, and announces the commit. Thread safe.</summary>
internal sealed class MembershipChanges(RaftGroup group, RaftGroupSetup setup, MemberAddition addition, ILogger logger)
{
    private const int AnnounceTries = 5;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(20);

    private int _changes;

    /// <summary>Whether this leader is adding or removing a member.</summary>
    public bool IsChangingMembers => Volatile.Read(ref _changes) > 0;

    public async ValueTask<MetadataError> AddMemberAsync(DataNodeId node, CancellationToken token)
    {
        if (!group.IsLeader || group.Cluster is not { } cluster)
        {
            return MetadataError.NoLeader;
        }

        return await ChangeAsync(
            async limit =>
                (group.Members.Contains(node) || await addition.AddAsync(cluster, node, limit).ConfigureAwait(false))
                && await AnnounceCommitAsync(cluster, node, limit).ConfigureAwait(false),
            node,
            token).ConfigureAwait(false);
    }

    /// <summary>A leader cannot remove itself, and returns NoLeader.</summary>
    public async ValueTask<MetadataError> RemoveMemberAsync(DataNodeId node, CancellationToken token)
    {
        if (!group.IsLeader || group.Cluster is not { } cluster)
        {
            return MetadataError.NoLeader;
        }

        if (!group.Members.Contains(node))
        {
            return MetadataError.None;
        }

        if (node == setup.Self)
        {
            return MetadataError.NoLeader;
        }

        return await ChangeAsync(
            async limit =>
                await cluster.RemoveMemberAsync(node, limit).ConfigureAwait(false)
                && await AnnounceCommitAsync(cluster, null, limit).ConfigureAwait(false),
            node,
            token).ConfigureAwait(false);
    }

    /// <summary>
    /// Ensures that the members know the newest membership is committed, beyond a majority having the entry. A member
    /// refuses to vote if its membership lacks itself or the candidate, so the group might be unable to replace this
    /// leader. A new member must confirm; other unresponsive members learn it from the log.
    /// </summary>
    private async ValueTask<bool> AnnounceCommitAsync(IConsensus cluster, DataNodeId? added, CancellationToken token)
    {
        long index = group.State.LastCommittedEntryIndex;
        if (setup.Log.TermAt(index) is not { } term)
        {
            return false;
        }

        while (added is { } node && !cluster.Members.Contains(node))
        {
            await Task.Delay(PollPause, setup.Time, token).ConfigureAwait(false);
        }

        bool[] confirmed = await Task.WhenAll(
            cluster.Members.Where(member => member != setup.Self).Select(
                member => SendCommitAsync(cluster, member, index, term, member == added, token))).ConfigureAwait(false);
        return added is null || confirmed.Length > 0 || group.Members.Count == 1;
    }

    private async Task<bool> SendCommitAsync(
        IConsensus cluster, DataNodeId member, long index, long term, bool isRequired, CancellationToken token)
    {
        for (int tries = 1; isRequired || tries <= AnnounceTries; tries++)
        {
            // The current term may be another leader's by now, and nothing may be sent under it.
            if (!group.IsLeader || group.State.LedTerm is not { } led)
            {
                throw new NotLeaderException();
            }

            try
            {
                if (await cluster.SendCommitAsync(member, led, index, term, token).ConfigureAwait(false))
                {
                    return true;
                }
            }
            catch (Exception failure) when (!token.IsCancellationRequested)
            {
                Log.RoundFailed(logger, failure, setup.Shard);
            }

            await Task.Delay(RaftGroup.RetryPause, setup.Time, token).ConfigureAwait(false);
        }

        return false;
    }

    private async ValueTask<MetadataError> ChangeAsync(
        Func<CancellationToken, Task<bool>> change, DataNodeId node, CancellationToken token)
    {
        using var late = new CancellationTokenSource(setup.Timing.MemberTimeout, setup.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        Interlocked.Increment(ref _changes);
        try
        {
            return await change(limit.Token).ConfigureAwait(false) ? MetadataError.None : MetadataError.Unavailable;
        }
        catch (MembershipBusyException)
        {
            return MetadataError.Busy;
        }
        catch (Exception failure) when (!token.IsCancellationRequested)
        {
            Log.MemberChangeFailed(logger, failure, setup.Shard, node.ToString());
            return group.IsLeader ? MetadataError.Unavailable : MetadataError.NoLeader;
        }
        finally
        {
            Interlocked.Decrement(ref _changes);
        }
    }
}
