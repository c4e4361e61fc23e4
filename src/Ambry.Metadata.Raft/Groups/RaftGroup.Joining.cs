using Ambry.Metadata.Raft.Remote;
using Ambry.Protocol;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Ambry.Metadata.Raft.Groups;

/// <content>
/// How a member joins. A membership counts where it is in the log, and the group it names may be needed at once: one
/// member that has become two finds no leader after a fault until the second votes, though the second never heard that
/// it is one. The library gives a vote only to a candidate that is a member as far as the voter knows. So before the
/// leader appends the membership, it tells the newcomer, once that has caught up, whom there is to vote for, and waits
/// until the newcomer has that on its disk; if it cannot have that, nothing is appended and nothing is changed.
/// </content>
/// <remarks>
/// Why a vote of a member that is not one yet is safe: an election is decided by the candidate's own membership, a vote
/// from outside it is never asked for, and who votes is bound by its log and by its earlier votes, not by what it
/// believes the members to be. The newcomer must not have forgotten those, though, as one whose disk was emptied has.
/// It is therefore told only when it has all that was committed when the adding began, from a leader whose majority
/// confirmed it afterwards (the library commits an empty entry of its term before the membership): what it may have
/// acknowledged in an earlier life is below that. One whose disk was emptied and that still is a member is never told,
/// because it is never added: it stays on probation until a leader brings it up to date, and the group has to find that
/// leader without it. In a group of two that may be for good, and rightly: it cannot know whether the other one's log
/// is the newest, as that may have been removed long ago by a group that went on without it.
/// </remarks>
internal sealed partial class RaftGroup
{
    private const int PromotionTries = 5;

    private Newcomer? _newcomer;

    /// <summary>At a member that is about to be added.</summary>
    public async ValueTask<MetadataError> PromoteAsync(PromotionRequest request, CancellationToken token)
    {
        await _life.WaitAsync(token).ConfigureAwait(false);
        try
        {
            if (!IsStarted || State.Term != request.Term || !HasUpTo(request.CaughtUpTo, request.Term))
            {
                return MetadataError.Unavailable;
            }

            bool wasLearner = _parts.Members.IsLearner;
            if (!await _parts.Members.PromoteAsync(new MemberSet(request.Members), request.AsOf).ConfigureAwait(false))
            {
                return MetadataError.Unavailable;
            }

            if (wasLearner)
            {
                Log.BecameVoter(_logger, _parts.Shard);
            }

            return MetadataError.None;
        }
        finally
        {
            _life.Release();
        }
    }

    async ValueTask IRaftLogHost.PromoteAddedAsync(ReadOnlyMemory<byte> members, CancellationToken token)
    {
        foreach (var node in MemberSet.Decode(members.Span).Nodes.Except(Members))
        {
            var newcomer = Volatile.Read(ref _newcomer);
            Invariant.Check(newcomer?.Node == node);
            await PromoteNodeAsync(node, newcomer!.CaughtUpTo, token).ConfigureAwait(false);
        }
    }

    /// <summary>Brings a node up to date, and makes it a member; false when it did not catch up, or another one is
    /// being added.</summary>
    private async Task<bool> AddAsync(RaftCluster cluster, DataNodeId node, CancellationToken token)
    {
        // From here on the leader knows what is committed: an entry of its own term is.
        await State.Committed.WaitAsync(State.ReadFloor, token).ConfigureAwait(false);
        var newcomer = new Newcomer(node, State.LastCommittedEntryIndex);
        if (Interlocked.CompareExchange(ref _newcomer, newcomer, null) is not null)
        {
            return false;
        }

        try
        {
            return await cluster.AddMemberAsync(MemberSet.EndOf(node), token).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _newcomer, null);
        }
    }

    private async ValueTask PromoteNodeAsync(DataNodeId node, long caughtUpTo, CancellationToken token)
    {
        var request = new PromotionRequest(
            _parts.Shard, State.Term, caughtUpTo, State.LastCommittedEntryIndex, Members);
        byte[] encoded = MetadataRequestCodec.Encode(request);
        for (int tries = 1; ; tries++)
        {
            var error = await TryPromoteAsync(node, encoded, token).ConfigureAwait(false);
            if (error == MetadataError.None)
            {
                return;
            }

            if (error is not null || tries == PromotionTries)
            {
                throw new IOException($"{node} is not ready to be a member of shard {_parts.Shard}.");
            }

            await Task.Delay(TellPause, _parts.Time, token).ConfigureAwait(false);
        }
    }

    /// <summary>Null when there is no answer.</summary>
    private async ValueTask<MetadataError?> TryPromoteAsync(
        DataNodeId node, ReadOnlyMemory<byte> request, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(_parts.Timing.ReadTimeout, _parts.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            var answer = await _parts.Client.CallMetadataAsync(node, request, either.Token).ConfigureAwait(false);
            return answer.Error == PeerError.None
                && MetadataReply.TryDecode(answer.Body) is { Status: ReplyStatus.Done } reply
                    ? ReplyCodec.TryReadError(reply.Payload)
                    : null;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Its log agrees with the leader's up to there: that is an entry of the leader's own term.</summary>
    private bool HasUpTo(long index, long term) =>
        (_parts.Log.BaseIndex >= index ? _parts.Log.BaseTerm : _parts.Log.TermAt(index)) == term;

    private sealed record Newcomer(DataNodeId Node, long CaughtUpTo);
}
