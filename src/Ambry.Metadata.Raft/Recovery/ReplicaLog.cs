using Ambry.Metadata.Codec;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.Raft.Remote;
using Ambry.Metadata.State;
using Ambry.Protocol;

namespace Ambry.Metadata.Raft.Recovery;

/// <summary>
/// The end of one replica's Raft log of a shard, and some of its entries. Layout: docs/formats.md, "Metadata: requests
/// between nodes". Immutable.
/// </summary>
/// <param name="IsIntact">False for a copy that is empty, still joining, or known to be damaged.</param>
/// <param name="Batches">The commands of each entry from the requested index on; empty for other kinds.</param>
internal sealed record ReplicaLog(
    int ShardCount,
    bool IsIntact,
    bool IsLeader,
    long LastTerm,
    long LastIndex,
    IReadOnlyList<DataNodeId> Members,
    IReadOnlyList<ReadOnlyMemory<byte>> Batches)
{
    private const int PageBytes = 512 * 1024;
    private const int PageEntries = 4096;

    public static async ValueTask<ReplicaLog> ReadAsync(
        MemberComponents member, LogRequest request, bool isLeader, CancellationToken token)
    {
        var (shard, from) = request;
        var (log, members) = (member.Logs.For(shard), member.Members[shard]);
        long last = log.LastIndex;
        var entries = from > log.BaseIndex && from <= last
            ? await log.ReadAsync(from, Math.Min(last, from + PageEntries - 1), PageBytes, token).ConfigureAwait(false)
            : [];
        return new ReplicaLog(
            member.States.Length,
            last > 0 && !members.IsLearner && member.States[shard] is { HasFailed: false, IsDamaged: false },
            isLeader,
            log.TermAt(last) ?? 0,
            last,
            members.Members.Nodes,
            [.. entries.Select(entry => entry.Kind == RaftLogKinds.Batch ? entry.Payload : default)]);
    }

    public static ReplicaLog? TryDecode(ReadOnlyMemory<byte> source)
    {
        var reader = new RecordReader(source.Span);
        List<ReadOnlyMemory<byte>> batches = [];
        var log = new ReplicaLog(
            reader.Count(SlotMap.Slots),
            reader.Bool(),
            reader.Bool(),
            reader.NumberUpTo(long.MaxValue),
            reader.NumberUpTo(long.MaxValue),
            NodeCodec.ReadMany(ref reader),
            batches);
        for (int count = reader.Count(PageEntries); count > 0; count--)
        {
            batches.Add(View.Read(ref reader, source, PeerLimits.MaxMetadataBytes));
        }

        return reader.AtEnd ? log : null;
    }

    public RecordWriter Write()
    {
        var writer = new RecordWriter();
        writer.Count(ShardCount, SlotMap.Slots);
        writer.Bool(IsIntact);
        writer.Bool(IsLeader);
        writer.Number(LastTerm);
        writer.Number(LastIndex);
        NodeCodec.WriteMany(writer, Members);
        writer.Count(Batches.Count, PageEntries);
        foreach (var batch in Batches)
        {
            writer.Bytes(batch.Span, PeerLimits.MaxMetadataBytes);
        }

        return writer;
    }
}
