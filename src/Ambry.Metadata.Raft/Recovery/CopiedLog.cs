using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Raft.Groups;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;

namespace Ambry.Metadata.Raft.Recovery;

/// <summary>
/// The intact entries of a node log that may have holes, of a single process or of a Raft member. It holds them in
/// memory. Immutable once read.
/// </summary>
internal sealed class CopiedLog
{
    /// <summary>The entries of a single process have one order, and each belongs to one shard.</summary>
    private readonly Dictionary<long, (int Shard, byte[] Batch)> _batches = [];

    private readonly Dictionary<int, Dictionary<long, byte[]>> _groups = [];
    private readonly Dictionary<int, long> _ends = [];
    private long _lastBatch;
    private bool _hasGroups;

    /// <summary>Whether no segment is left, so that the log's end is unknown.</summary>
    public bool IsMissing { get; private set; }

    /// <exception cref="CorruptRecordException">An intact record is of a newer release.</exception>
    public static async Task<CopiedLog> ReadAsync(IDisk disk, string folder, int shardCount, CancellationToken token)
    {
        var log = new CopiedLog();
        await foreach (var record in LogSalvage.ReadIntactAsync(disk, folder, token).ConfigureAwait(false))
        {
            log.Add(record, shardCount);
        }

        // A segment without records still shows how far a single process had come.
        var inspected = await LogInspector.InspectAsync(disk, folder, token).ConfigureAwait(false);
        long next = inspected?.Segments.Select(segment => segment.HeaderFirstLsn).DefaultIfEmpty().Max() ?? 0;
        log._lastBatch = log._hasGroups ? log._lastBatch : Math.Max(log._lastBatch, next - 1);
        log.IsMissing = next == 0;
        return log;
    }

    /// <summary>The newest entry that may be the shard's; 0 for none.</summary>
    public long EndOf(int shard) => _ends.GetValueOrDefault(shard, _lastBatch);

    /// <summary>The index up to which the log continues a state without a hole.</summary>
    public long ReachOf(int shard, long index)
    {
        while (Find(shard, index + 1) is not null)
        {
            index++;
        }

        return index;
    }

    /// <summary>Stops at the first hole: without those entries, a refused command could succeed.</summary>
    public async ValueTask ReplayAsync(int shard, IShardState state, CancellationToken token)
    {
        var machine = new ShardMachine(state, new BucketCache());
        long index = state.AppliedIndex;
        for (; Find(shard, index + 1) is { } batch; index++)
        {
            if (batch.Length > 0)
            {
                await state.WaitForRoomAsync(token).ConfigureAwait(false);
                await machine.ApplyAsync(index + 1, batch, token).ConfigureAwait(false);
            }
        }

        state.Apply(index, []);
    }

    /// <summary>Empty for an entry without commands of this shard; null for a missing one.</summary>
    private byte[]? Find(int shard, long index) =>
        _groups.TryGetValue(shard, out var entries) ? entries.GetValueOrDefault(index)
        : _batches.TryGetValue(index, out var entry) ? (entry.Shard == shard ? entry.Batch : [])
        : null;

    private void Add(LogRecord record, int shardCount)
    {
        _hasGroups |= record.Header.Kind != NodeLogKind.Batch;
        if (record.Header.Kind == NodeLogKind.Batch)
        {
            _batches.TryAdd(
                record.Header.Lsn, (GroupRecordCodec.ReadShard(record, shardCount), record.Part1.ToArray()));
            _lastBatch = Math.Max(_lastBatch, record.Header.Lsn);
        }
        else if (record.Header.Kind == NodeLogKind.Entries)
        {
            int shard = GroupRecordCodec.ReadShard(record, shardCount);
            var (start, slots) = GroupRecordCodec.ReadEntries(record);
            var entries = Truncate(shard, start - 1);
            foreach (var slot in slots)
            {
                ReadOnlyMemory<byte> batch = default;
                if (slot.Kind == RaftLogKinds.Batch)
                {
                    _ = BatchEnvelope.Decode(record.Part3.Slice(slot.Offset, slot.Length), out batch);
                }

                entries[++_ends[shard]] = batch.ToArray();
            }
        }
        else if (record.Header.Kind == NodeLogKind.Base)
        {
            int shard = GroupRecordCodec.ReadShard(record, shardCount);
            var (index, _, isEmpty) = GroupRecordCodec.ReadBase(record);
            if (isEmpty)
            {
                Truncate(shard, index).Clear();
            }

            _ends[shard] = Math.Max(_ends.GetValueOrDefault(shard), index);
        }
    }

    private Dictionary<long, byte[]> Truncate(int shard, long last)
    {
        _groups.TryAdd(shard, []);
        for (long index = _ends.GetValueOrDefault(shard); index > last; index--)
        {
            _groups[shard].Remove(index);
        }

        _ends[shard] = last;
        return _groups[shard];
    }
}
