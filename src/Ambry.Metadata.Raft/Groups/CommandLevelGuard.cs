using Ambry.Metadata.Commands;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.Shards;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// On the leader of the system shard, keeps older releases and newer commands apart. Raising the command level and
/// adding a member run one at a time, and each checks the result of the other. Either returns PreconditionFailed when a
/// node is too old or does not report its level. Thread safe.
/// </summary>
internal sealed class CommandLevelGuard(RaftShard shard, RaftGroupParts parts)
{
    private readonly SemaphoreSlim _gate = new(1, 1);

    /// <summary>Looks at the kind first, which follows the version byte: most commands need no decoding.</summary>
    public static bool RaisesLevel(ReadOnlySpan<byte> command) =>
        command is [_, (byte)CommandKind.PutSettingOfMany, ..]
        && CommandCodec.TryDecode(command, out var decoded)
        && decoded is PutSettingCommand { Name: CommandLevel.SettingName };

    public ValueTask<CommandOutcome> RaiseAsync(ReadOnlyMemory<byte> command, CancellationToken token) => RunAsync(
        isRaised => isRaised ? [] : shard.Members.Where(member => member != parts.Self),
        () => shard.EnqueueAsync(command, token),
        token);

    public async ValueTask<MetadataError> AddMemberAsync(DataNodeId node, CancellationToken token)
    {
        var outcome = await RunAsync(
            isRaised => isRaised && !shard.Members.Contains(node) ? [node] : [],
            async () => new CommandOutcome(await shard.Group.AddMemberAsync(node, token).ConfigureAwait(false)),
            token).ConfigureAwait(false);
        return outcome.Error;
    }

    /// <param name="toCheck">The nodes that must know the level, given whether it is raised already.</param>
    private async ValueTask<CommandOutcome> RunAsync(
        Func<bool, IEnumerable<DataNodeId>> toCheck, Func<ValueTask<CommandOutcome>> change, CancellationToken token)
    {
        if (!await _gate.WaitAsync(parts.Timing.ProposalTimeout, token).ConfigureAwait(false))
        {
            return new CommandOutcome(MetadataError.Busy);
        }

        try
        {
            var error = await CheckAsync(toCheck, token).ConfigureAwait(false);
            return error == MetadataError.None ? await change().ConfigureAwait(false) : new CommandOutcome(error);
        }
        finally
        {
            _gate.Release();
        }
    }

    private async ValueTask<MetadataError> CheckAsync(
        Func<bool, IEnumerable<DataNodeId>> toCheck, CancellationToken token)
    {
        long term = shard.Group.State.Term;

        // An earlier change may have timed out and still be in the log; a no-op entry commits it.
        var barrier = await shard.EnqueueAsync(default, token).ConfigureAwait(false);
        if (barrier.Error != MetadataError.None)
        {
            return barrier.Error;
        }

        var level = await shard.ReadAsync(new GetQuery(null, StateKeys.Setting(CommandLevel.SettingName)), token)
            .ConfigureAwait(false);
        if (level.Error != MetadataError.None)
        {
            return level.Error;
        }

        bool[] known = await Task.WhenAll(toCheck(level.Rows.Count > 0).Select(node => KnowsLevelAsync(node, token)))
            .ConfigureAwait(false);
        return shard.Group.State.Term != term ? MetadataError.NoLeader
            : known.Contains(false) ? MetadataError.PreconditionFailed
            : MetadataError.None;
    }

    private async Task<bool> KnowsLevelAsync(DataNodeId node, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(parts.Timing.ReadTimeout, parts.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            var answer = await parts.Client.CallMetadataAsync(
                node, MetadataRequestCodec.Encode(new LevelRequest()), either.Token).ConfigureAwait(false);
            return answer.Error == PeerError.None
                && MetadataReply.TryDecode(answer.Body) is { Status: ReplyStatus.Done } reply
                && ReplyCodec.TryReadLevel(reply.Payload) >= CommandLevel.ManySettings;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return false;
        }
    }
}
