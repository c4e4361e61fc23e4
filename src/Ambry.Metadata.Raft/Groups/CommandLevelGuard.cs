using Ambry.Metadata.Commands;
using Ambry.Metadata.Placement;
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
    private delegate (int Level, IEnumerable<DataNodeId> Nodes)? Requirement(int recorded, DataNodeId[] holders);

    /// <summary>A node is listed in the placement before it joins another shard, and is checked then.</summary>
    public ValueTask<CommandOutcome> SubmitAsync(ReadOnlyMemory<byte> command, CancellationToken token)
    {
        Requirement? toCheck = FindSetting(command.Span) switch
        {
            { Name: CommandLevel.SettingName, Kind: CommandKind.PutSettingOfMany } put => (recorded, holders) =>
                CommandLevel.Parse(put.Value.Span) is var level && level >= recorded
                    ? (level, shard.Members.Union(holders).Where(member => level > recorded && member != setup.Self))
                    : null,
            { Name: ShardPlacement.SettingName } => (recorded, _) => (recorded, []),
            _ => null,
        };
        return toCheck is null
            ? shard.EnqueueAsync(command, token)
            : RunAsync(toCheck, () => shard.EnqueueAsync(command, token), token);
    }

    public async ValueTask<MetadataError> AddMemberAsync(DataNodeId node, CancellationToken token)
    {
        var outcome = await RunAsync(
            (level, _) => (level, level > CommandLevel.First && !shard.Members.Contains(node) ? [node] : []),
            async () => new CommandOutcome(
                await shard.Group.Membership.AddMemberAsync(node, token).ConfigureAwait(false)),
            token).ConfigureAwait(false);
        return outcome.Error;
    }

    /// <summary>Looks at the kind first, which follows the version byte: most commands need no decoding.</summary>
    private static PutSettingCommand? FindSetting(ReadOnlySpan<byte> command) =>
        command is [_, (byte)CommandKind.PutSetting or (byte)CommandKind.PutSettingOfMany, ..]
        && CommandCodec.TryDecode(command, out var decoded)
            ? decoded as PutSettingCommand
            : null;

    /// <summary>Call it after a read that confirmed the leadership.</summary>
    private async ValueTask<DataNodeId[]> ReadHoldersAsync(CancellationToken token)
    {
        const string Name = ShardPlacement.SettingName;
        var stored = await shard.State.GetAsync(StateKeys.Setting(Name), token).ConfigureAwait(false);
        return [.. ShardPlacement.Parse(stored is { } value ? StoredValues.Setting(Name, value) : null)?.Holders ?? []];
    }

    private async ValueTask<CommandOutcome> RunAsync(
        Requirement toCheck, Func<ValueTask<CommandOutcome>> change, CancellationToken token)
    {
        if (!await _gate.TryWaitAsync(setup.Timing.ProposalTimeout, setup.Time, token).ConfigureAwait(false))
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

        var holders = await ReadHoldersAsync(token).ConfigureAwait(false);
        if (toCheck(CommandLevel.OfStored(level.FirstValue), holders) is not var (needed, nodes)
            || needed > CommandLevel.Newest)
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
