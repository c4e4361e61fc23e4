using Ambry.Log;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Raft.Placement;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Recovery;

/// <summary>A metadata replica that a restore reads. A failed read is an <see cref="IOException"/>.</summary>
/// <param name="node">Null for a folder whose member is not known.</param>
internal abstract class Survivor(string name, DataNodeId? node)
{
    public string Name => name;

    public DataNodeId? Node => node;

    /// <summary>The end of each shard's log, once surveyed.</summary>
    public List<ReplicaLog> Shards { get; } = [];

    public async ValueTask SurveyAsync(CancellationToken token)
    {
        Shards.Clear();
        do
        {
            Shards.Add(await ReadLogAsync(new LogRequest(Shards.Count, From: 0), token).ConfigureAwait(false));
        }
        while (Shards.Count < Shards[0].ShardCount);
    }

    /// <summary>
    /// Copies a shard's state and applies the whole rest of its log. The lost majority may have acknowledged any of
    /// those entries, and the client of an uncommitted one never received a refusal.
    /// </summary>
    public async ValueTask CopyAsync(int shard, StagedShard target, CancellationToken token)
    {
        // A running member keeps its log while the snapshot is open.
        await using var snapshot = await TakeAsync(shard, token).ConfigureAwait(false);
        await target.FillAsync(StagedShard.PagesOfAsync(snapshot, token), snapshot.Index, token).ConfigureAwait(false);
        var state = target.State;
        var machine = new ShardMachine(state, new BucketCache());
        while (state.AppliedIndex < Shards[shard].LastIndex)
        {
            var log = await ReadLogAsync(new LogRequest(shard, state.AppliedIndex + 1), token).ConfigureAwait(false);
            if (log.Batches.Count == 0)
            {
                throw new CorruptRecordException($"Its log lacks entry {state.AppliedIndex + 1}.");
            }

            foreach (var entry in log.Batches)
            {
                await state.WaitForRoomAsync(token).ConfigureAwait(false);
                if (entry.IsEmpty)
                {
                    state.Apply(state.AppliedIndex + 1, []);
                    continue;
                }

                _ = BatchEnvelope.Decode(entry, out var batch);
                await machine.ApplyAsync(state.AppliedIndex + 1, batch, token).ConfigureAwait(false);
            }
        }
    }

    protected abstract ValueTask<ReplicaLog> ReadLogAsync(LogRequest request, CancellationToken token);

    protected abstract ValueTask<IShardSnapshot> TakeAsync(int shard, CancellationToken token);
}

/// <summary>The folder of a stopped member. No group starts, so its term, vote and entries stay as they are.</summary>
internal sealed class StoppedSurvivor(string name, DataNodeId? node, MemberComponents member) : Survivor(name, node)
{
    protected override ValueTask<ReplicaLog> ReadLogAsync(LogRequest request, CancellationToken token) =>
        ReplicaLog.ReadAsync(member, request, isLeader: false, token);

    protected override ValueTask<IShardSnapshot> TakeAsync(int shard, CancellationToken token) =>
        ((IShardSnapshots)member.States[shard]!).TakeAsync(token);
}

/// <summary>A member of a running process.</summary>
internal sealed class RunningSurvivor(DataNodeId node, IMetadataClient client, SnapshotReading reading)
    : Survivor(node.ToString(), node)
{
    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(30);

    /// <summary>Returns whether the member was frozen for this restore before; null if the request failed.</summary>
    public async Task<bool?> TryFreezeAsync(FreezeRequest request, CancellationToken token) =>
        await CallAsync(request, token).ConfigureAwait(false) is { Status: ReplyStatus.Done } reply
            ? reply.Payload.Span is [1]
            : null;

    private async ValueTask<MetadataReply?> CallAsync(MetadataRequest request, CancellationToken token)
    {
        using var late = new CancellationTokenSource(CallMax, reading.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, token);
        MetadataAnswer answer;
        try
        {
            answer = await client.CallMetadataAsync(Node!.Value, MetadataRequestCodec.Encode(request), either.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            answer = new MetadataAnswer(PeerError.Unreachable, default);
        }

        return answer.Error == PeerError.None ? MetadataReply.TryDecode(answer.Body) : null;
    }

    protected override async ValueTask<ReplicaLog> ReadLogAsync(LogRequest request, CancellationToken token)
    {
        return await CallAsync(request, token).ConfigureAwait(false) switch
        {
            { Status: ReplyStatus.Done } reply when ReplicaLog.TryDecode(reply.Payload) is { } log => log,
            { Status: ReplyStatus.BadRequest } => throw new MetadataRestoreException(
                $"{Name} runs an earlier release, whose replica cannot be read. Upgrade it. Nothing was restored."),
            { Status: ReplyStatus.Failed } => throw new CorruptRecordException("It cannot read its log."),
            _ => throw new IOException($"{Name} does not answer."),
        };
    }

    protected override async ValueTask<IShardSnapshot> TakeAsync(int shard, CancellationToken token)
    {
        var (error, snapshot) = await RemoteSnapshot.TryOpenAsync(
            reading, new OpenSnapshot(shard, MustBeCurrent: false), [Node!.Value], first: 0, token)
            .ConfigureAwait(false);
        return snapshot ?? throw new IOException($"{Name} gives no snapshot of shard {shard}: {error}.");
    }
}
