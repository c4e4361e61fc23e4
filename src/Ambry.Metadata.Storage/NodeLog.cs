using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Ambry.Log;
using Ambry.Metadata.Shards;

namespace Ambry.Metadata.Storage;

/// <summary>One entry of the node log.</summary>
internal readonly record struct NodeLogEntry(int Shard, long Index, ReadOnlyMemory<byte> Batch);

/// <summary>
/// The log that all shards of a node share, so that one sync serves them all. An entry's index is its LSN. A segment is
/// freed when no shard needs it and it is not kept as history. Thread safe; layout: docs/formats.md, "Metadata: node
/// log entry".
/// </summary>
internal sealed class NodeLog(IAppendLog log, int shardCount)
{
    public const int HeaderBytes = 4;

    private const byte Version = 1;

    private readonly Lock _gate = new();
    private readonly long[] _neededFrom = new long[shardCount];

    /// <summary>Returns how many bytes of sealed segments to keep although no shard needs them.</summary>
    public Func<long> HistoryBytes { get; init; } = () => 0;

    public long DurableIndex => log.DurableLsn;

    public long FirstIndex => log.FirstLsn;

    /// <summary>Everything appended so far is durable afterwards, in every mode.</summary>
    /// <exception cref="IOException">The log has failed.</exception>
    public ValueTask SyncAsync(CancellationToken token) => log.SyncAsync(token);

    /// <summary>Starts a new segment, so that the current one can be freed as a whole.</summary>
    /// <exception cref="LogFullException">There is no room for a segment. The log is unchanged.</exception>
    public ValueTask SealTailAsync(CancellationToken token) => log.SealTailAsync(token);

    /// <summary>Frees every segment that no shard needs, also those kept as history.</summary>
    public ValueTask DropHistoryAsync(CancellationToken token) => FreeBelowAsync(long.MaxValue, token);

    /// <summary>
    /// Refuses a log that Raft groups have written to, because a single process would diverge from the replicated
    /// history. Raft records always follow single-process records, so checking the newest record suffices.
    /// </summary>
    /// <exception cref="IOException">The log belongs to a Raft member.</exception>
    public async ValueTask RequireSingleMemberAsync(string folder, CancellationToken token)
    {
        if (log.DurableLsn < log.FirstLsn)
        {
            return;
        }

        await foreach (var record in log.ReadFromAsync(log.DurableLsn, token))
        {
            if (record.Header.Kind is >= NodeLogKind.Entries and <= NodeLogKind.Migration)
            {
                throw new IOException(
                    $"The metadata store in {folder} belongs to a member of a metadata group now and cannot be opened "
                    + "by a process alone: start it as that member.");
            }
        }
    }

    public IShardLog ForShard(int shard) => new ShardLog(this, shard);

    public async IAsyncEnumerable<NodeLogEntry> ReadFromAsync(
        long index, [EnumeratorCancellation] CancellationToken token)
    {
        await foreach (var record in log.ReadFromAsync(Math.Max(index, log.FirstLsn), token))
        {
            yield return new NodeLogEntry(ReadHeader(record), record.Header.Lsn, record.Part1);
        }
    }

    private static byte[] WriteHeader(int shard)
    {
        byte[] header = new byte[HeaderBytes];
        header[0] = Version;
        BinaryPrimitives.WriteUInt16LittleEndian(header.AsSpan(2), (ushort)shard);
        return header;
    }

    private int ReadHeader(LogRecord record)
    {
        var header = record.Part0.Span;
        bool isKnown = record.Header.Kind == NodeLogKind.Batch
            && header.Length == HeaderBytes
            && header[0] == Version
            && header[1] == 0;
        int shard = isKnown ? BinaryPrimitives.ReadUInt16LittleEndian(header[2..]) : shardCount;
        return shard < shardCount
            ? shard
            : throw new CorruptRecordException(
                $"Record {record.Header.Lsn} of the node log is not a batch of one of its shards.");
    }

    private async ValueTask<long> AppendAsync(byte[] header, ReadOnlyMemory<byte> batch, CancellationToken token)
    {
        var appended = await log.AppendAsync(new LogAppend(NodeLogKind.Batch, header, batch), token);
        return appended.Lsn;
    }

    private ValueTask TruncateAsync(int shard, long index, CancellationToken token)
    {
        lock (_gate)
        {
            _neededFrom[shard] = Math.Max(_neededFrom[shard], index);
        }

        IReadOnlyList<LogSegmentState> segments = log.Segments;
        long room = segments.Count > 1 ? HistoryBytes() : 0;
        int first = segments.Count - 1;
        while (first > 0 && (room -= segments[first - 1].UsedBytes) >= 0)
        {
            first--;
        }

        return FreeBelowAsync(first < segments.Count - 1 ? segments[first].FirstLsn : long.MaxValue, token);
    }

    private ValueTask FreeBelowAsync(long keptFrom, CancellationToken token)
    {
        long needed;
        lock (_gate)
        {
            needed = Math.Min(_neededFrom.Min(), keptFrom);
        }

        return needed > log.FirstLsn ? log.TruncateBelowAsync(needed, token) : ValueTask.CompletedTask;
    }

    /// <summary>
    /// One shard's view of the log. The only replica always leads, and applies each entry before acknowledging it.
    /// </summary>
    private sealed class ShardLog(NodeLog node, int shard) : IShardLog
    {
        private readonly byte[] _header = WriteHeader(shard);

        public bool HasLease => true;

        public ValueTask<long> AppendAsync(ReadOnlyMemory<byte> batch, CancellationToken token) =>
            node.AppendAsync(_header, batch, token);

        public async IAsyncEnumerable<ShardLogEntry> ReadFromAsync(
            long index, [EnumeratorCancellation] CancellationToken token)
        {
            await foreach (var entry in node.ReadFromAsync(index, token))
            {
                if (entry.Shard == shard)
                {
                    yield return new ShardLogEntry(entry.Index, entry.Batch);
                }
            }
        }

        public ValueTask TruncateBelowAsync(long index, CancellationToken token) =>
            node.TruncateAsync(shard, index, token);

        public ValueTask<long?> ReadBarrierAsync(CancellationToken token) => ValueTask.FromResult<long?>(0);
    }
}
