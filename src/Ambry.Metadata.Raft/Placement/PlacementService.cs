using System.Collections.Concurrent;
using System.Collections.Immutable;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Raft.Remote;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Placement;

/// <summary>A node's side of the requests that move and recover shards. Thread safe.</summary>
internal sealed class PlacementService(HostedShards shards, MetadataNodeSetup setup, ILogger logger)
{
    /// <summary>The shards whose members a request is reading or changing.</summary>
    private readonly ConcurrentDictionary<int, bool> _taken = [];
    private ImmutableHashSet<Guid> _restores = [];

    public bool IsFrozen => !Volatile.Read(ref _restores).IsEmpty;

    public async ValueTask<MetadataReply> AnswerAsync(PlacementRequest request, CancellationToken token)
    {
        RaftShard? shard = shards.Find(request.Shard);
        switch (request)
        {
            case SizeRequest:
                long stored = shard?.State.StoredBytes ?? 0;
                return MetadataReply.Done(PlacementCodec.WriteSize(stored, setup.Disk.FreeBytes));
            case IntroduceRequest introduce:
                await shards.IntroduceAsync(introduce.Members, token).ConfigureAwait(false);
                return MetadataReply.Of(ReplyStatus.Done);
            case FreezeRequest freeze:
                byte[] wasOn = [Volatile.Read(ref _restores).Contains(freeze.Restore) ? (byte)1 : (byte)0];
                return new MetadataReply(await FreezeAsync(freeze, token).ConfigureAwait(false), null, wasOn);
        }

        if (shard is not { IsLeader: true })
        {
            return NotLeader(request.Shard);
        }

        if (shard.Group.Membership.IsChangingMembers || !_taken.TryAdd(shard.Number, true))
        {
            return MetadataReply.Of(ReplyStatus.Busy);
        }

        try
        {
            return await AnswerAsLeaderAsync(shard, request).ConfigureAwait(false);
        }
        finally
        {
            _taken.TryRemove(shard.Number, out _);
        }
    }

    /// <summary>It goes on without its caller, since a hand-over outlasts one attempt.</summary>
    private async ValueTask<MetadataReply> AnswerAsLeaderAsync(RaftShard shard, PlacementRequest request)
    {
        // A change that timed out may still be in the log. An empty entry commits it, and proves the leadership.
        var error = (await shard.EnqueueAsync(default, CancellationToken.None).ConfigureAwait(false)).Error;
        if (error == MetadataError.None && request is RemoveIfRequest remove)
        {
            error = shard.Members.ToHashSet().SetEquals(remove.Expected)
                ? await shard.RemoveMemberAsync(remove.Member, CancellationToken.None).ConfigureAwait(false)
                : MetadataError.PreconditionFailed;
        }

        var members = new CommittedMembers(shard.Group.State.LastCommittedEntryIndex, shard.Members);
        return error switch
        {
            MetadataError.NoLeader => NotLeader(shard.Number),
            _ when request is RemoveIfRequest => MetadataReply.Done(ReplyCodec.Write(error)),
            MetadataError.None => MetadataReply.Done(PlacementCodec.Write(members)),
            _ => MetadataReply.Of(ReplyStatus.Busy),
        };
    }

    private MetadataReply NotLeader(int shard) =>
        MetadataReply.NotLeader(shards.LeaderOf(shard) is { } leader && leader != setup.Self ? leader : null);

    private async ValueTask<ReplyStatus> FreezeAsync(FreezeRequest request, CancellationToken token)
    {
        if (!request.IsOn)
        {
            ImmutableInterlocked.Update(ref _restores, all => all.Remove(request.Restore));
            return ReplyStatus.Done;
        }

        if (ImmutableInterlocked.Update(ref _restores, all => all.Add(request.Restore)))
        {
            Log.Frozen(logger, setup.Self);
        }

        bool[] ended = await Task.WhenAll(shards.Select(shard => shard.TryFinishProposalsAsync(token).AsTask()))
            .ConfigureAwait(false);
        return ended.Contains(false) ? ReplyStatus.Busy : ReplyStatus.Done;
    }
}
