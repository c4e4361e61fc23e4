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
internal sealed class CommandLevelGuard(RaftShard shard, RaftGroupSetup setup)
{
    private readonly SemaphoreSlim _gate = new(1, 1);

    /// <summary>Given the recorded level, the nodes that must know a level; null to refuse the change.</summary>
    private delegate (int Level, IEnumerable<DataNodeId> Nodes)? Requirement(int recorded);

    /// <summary>Looks at the kind first, which follows the version byte: most commands need no decoding.</summary>
    public static bool RaisesLevel(ReadOnlySpan<byte> command) =>
        command is [_, (byte)CommandKind.PutSettingOfMany, ..]
        && CommandCodec.TryDecode(command, out var decoded)
        && decoded is PutSettingCommand { Name: CommandLevel.SettingName };

    public ValueTask<CommandOutcome> RaiseAsync(ReadOnlyMemory<byte> command, CancellationToken token) => RunAsync(
        recorded => LevelIn(command.Span) is var level && level >= recorded
            ? (level, shard.Members.Where(member => level > recorded && member != setup.Self))
            : null,
        () => shard.EnqueueAsync(command, token),
        token);

    public async ValueTask<MetadataError> AddMemberAsync(DataNodeId node, CancellationToken token)
    {
        var outcome = await RunAsync(
            level => (level, level > CommandLevel.First && !shard.Members.Contains(node) ? [node] : []),
            async () => new CommandOutcome(
                await shard.Group.Membership.AddMemberAsync(node, token).ConfigureAwait(false)),
            token).ConfigureAwait(false);
        return outcome.Error;
    }

    private static int LevelIn(ReadOnlySpan<byte> command) =>
        CommandCodec.TryDecode(command, out var decoded) && decoded is PutSettingCommand put
            ? CommandLevel.Parse(put.Value.Span)
            : 0;

    private async ValueTask<CommandOutcome> RunAsync(
        Requirement toCheck, Func<ValueTask<CommandOutcome>> change, CancellationToken token)
    {
        if (!await _gate.WaitAsync(setup.Timing.ProposalTimeout, token).ConfigureAwait(false))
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
        Requirement toCheck, CancellationToken token)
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

        if (toCheck(CommandLevel.OfStored(level.FirstValue)) is not var (needed, nodes) || needed > CommandLevel.Newest)
        {
            return MetadataError.PreconditionFailed;
        }

        bool[] known = await Task.WhenAll(nodes.Select(node => KnowsLevelAsync(node, needed, token)))
            .ConfigureAwait(false);
        return shard.Group.State.Term != term ? MetadataError.NoLeader
            : known.Contains(false) ? MetadataError.PreconditionFailed
            : MetadataError.None;
    }

    private async Task<bool> KnowsLevelAsync(DataNodeId node, int level, CancellationToken token)
    {
        using var limit = new CancellationTokenSource(setup.Timing.ReadTimeout, setup.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, limit.Token);
        try
        {
            var answer = await setup.Client.CallMetadataAsync(
                node, MetadataRequestCodec.Encode(new LevelRequest()), either.Token).ConfigureAwait(false);
            return answer.Error == PeerError.None
                && MetadataReply.TryDecode(answer.Body) is { Status: ReplyStatus.Done } reply
                && ReplyCodec.TryReadLevel(reply.Payload) >= level;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return false;
        }
    }
}
