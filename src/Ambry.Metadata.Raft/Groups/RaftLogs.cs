using Ambry.Log;
using Ambry.Metadata.Storage;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// All Raft logs of a node on one append log, so that they share syncs. Writes are on disk when a call completes, in
/// every durability mode: losing a vote or an entry in a power cut would violate Raft's guarantees. Thread safe. The
/// caller owns the append log.
/// </summary>
internal sealed partial class RaftLogs
{
    /// <summary>The term of all entries written before the migration to Raft.</summary>
    public const long MigratedTerm = 1;

    private const int ReadStartBytes = 64;

    private readonly IAppendLog _log;
    private readonly RaftLogOptions _options;
    private readonly ILogger _logger;
    private readonly RaftLog[] _groups;
    private readonly long[] _lastBatches;
    private volatile bool _needsMigration;

    // The caller that set _isCutting owns _isStuck.
    private int _isCutting;
    private bool _isStuck;

    private RaftLogs(IAppendLog log, RaftLogOptions options, RaftLogReplay replay, ILogger logger)
    {
        (_log, _options, _logger) = (log, options, logger);
        _needsMigration = replay.NeedsMigration;
        _lastBatches = replay.LastBatches;
        Cache = new GroupRecordCache(options.CacheBytes);
        // An eighth is reserved for record framing.
        AppendBytesMax = (int)(Math.Min(log.Segments[^1].SizeBytes, options.SegmentBytes) / 8 * 7);
        _groups = [.. replay.States.Select((state, shard) => new RaftLog(shard, this, state))];
    }

    /// <summary>
    /// Whether this is a single-process log. The local store must flush its batches, and then
    /// <see cref="MigrateAsync"/> starts the groups at the shards' indexes.
    /// </summary>
    public bool NeedsMigration => _needsMigration;

    /// <summary>The newest single-process batch of each shard; 0 for none.</summary>
    public IReadOnlyList<long> LastBatches => _lastBatches;

    public int ShardCount => _groups.Length;

    /// <summary>
    /// The size limit of one append, counting payloads plus <see cref="GroupRecordCodec.SlotBytes"/> per entry. Seven
    /// eighths of a segment.
    /// </summary>
    public int AppendBytesMax { get; }

    /// <summary>The first LSN of the shared node log. LSNs number records, not Raft entries.</summary>
    public long FirstLsn => _log.FirstLsn;

    public long DurableLsn => _log.SyncedLsn;

    /// <summary>Bytes the node log takes.</summary>
    public long UsedBytes => _log.UsedBytes;

    internal GroupRecordCache Cache { get; }

    /// <summary>The options for a Raft member's node log.</summary>
    public static AppendLogOptions LogOptions(MetadataOptions options) => new()
    {
        SegmentBytes = options.LogSegmentBytes,
        FirstSegmentBytes = MetadataOptions.FirstLogSegmentBytes,
        Mode = options.Durability,
        // Reserved for the short records that truncation needs.
        HeadroomBytes = options.LogSegmentBytes,
    };

    /// <summary>Replays the whole log to recover each group's state.</summary>
    /// <exception cref="CorruptRecordException">A record is damaged, missing, or inconsistent.</exception>
    public static async ValueTask<RaftLogs> OpenAsync(
        IAppendLog log, int shardCount, RaftLogOptions options, ILogger logger, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(shardCount, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(shardCount, ushort.MaxValue);
        options.Validate();
        // Replayed records must be durable before anything relies on them.
        await log.SyncAsync(token);
        var replay = new RaftLogReplay(log, shardCount);
        await replay.RunAsync(token);
        Log.RaftLogsOpened(logger, shardCount, replay.Records, log.FirstLsn, log.DurableLsn);
        return new RaftLogs(log, options, replay, logger);
    }

    /// <exception cref="InvalidOperationException">The log has not been migrated to Raft.</exception>
    public IRaftLog For(int shard) => _needsMigration
        ? throw new InvalidOperationException("The node log is a single member's and has to be migrated to Raft first.")
        : _groups[shard];

    /// <summary>
    /// Starts every group after its shard's applied and flushed index. A single record makes this atomic across a
    /// crash.
    /// </summary>
    public async ValueTask MigrateAsync(IReadOnlyList<long> appliedIndexPerShard, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(
            appliedIndexPerShard.Count, _groups.Length, nameof(appliedIndexPerShard));
        if (!_needsMigration)
        {
            throw new InvalidOperationException("The node log is no single member's.");
        }

        foreach (long index in appliedIndexPerShard)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(index, nameof(appliedIndexPerShard));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(index, _log.DurableLsn, nameof(appliedIndexPerShard));
        }

        byte[] header = GroupRecordCodec.WriteMigration(MigratedTerm, appliedIndexPerShard);
        var record = await WriteAsync(new LogAppend(NodeLogKind.Migration, header), token);
        for (int shard = 0; shard < _groups.Length; shard++)
        {
            _groups[shard].Migrate(appliedIndexPerShard[shard], MigratedTerm, record.Lsn);
        }

        _needsMigration = false;
        Log.RaftLogsMigrated(_logger, _groups.Length, record.Lsn);
    }

    /// <summary>Waits for writes in flight. Acknowledged writes are already durable.</summary>
    public ValueTask SyncAsync(CancellationToken token) => _log.SyncAsync(token);

    /// <summary>Appends a record; on the disk when this completes, whatever the log's mode.</summary>
    internal async ValueTask<AppendedRecord> WriteAsync(LogAppend record, CancellationToken token)
    {
        var appended = await _log.AppendAsync(record, token);
        if (_log.SyncedLsn < appended.Lsn)
        {
            // Not to be cancelled: the record is written, and its outcome has to be known.
            await _log.SyncAsync(CancellationToken.None);
        }

        return appended;
    }

    /// <summary>The size of the entries in one record.</summary>
    /// <exception cref="ArgumentException">The list is empty or not consecutive.</exception>
    internal long BytesOf(IReadOnlyList<RaftLogEntry> entries, long startIndex)
    {
        ArgumentOutOfRangeException.ThrowIfZero(entries.Count, nameof(entries));
        long bytes = 0;
        for (int i = 0; i < entries.Count; i++)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(entries[i].Index, startIndex + i, nameof(entries));
            ArgumentOutOfRangeException.ThrowIfNegative(entries[i].Term, nameof(entries));
            bytes += GroupRecordCodec.SlotBytes + entries[i].Payload.Length;
        }

        return bytes;
    }

    /// <summary>Reads the slots' entries from the cache, or with one read per record.</summary>
    internal async ValueTask<IReadOnlyList<RaftLogEntry>> ReadPayloadsAsync(
        long fromIndex, IReadOnlyList<RaftLogSlot> slots, CancellationToken token)
    {
        var entries = new RaftLogEntry[slots.Count];
        (GroupRecord? record, byte[] payload) = (null, []);
        for (int i = 0; i < entries.Length; i++)
        {
            var slot = slots[i];
            if (slot.Record != record)
            {
                record = slot.Record;
                payload = record.Payload ?? await ReadPayloadAsync(record, token);
            }

            entries[i] = new RaftLogEntry(
                fromIndex + i, slot.Term, slot.Kind, payload.AsMemory(slot.Offset, slot.Length));
        }

        return entries;
    }

    private async ValueTask<byte[]> ReadPayloadAsync(GroupRecord record, CancellationToken token)
    {
        if (record.PayloadBytes == 0)
        {
            return [];
        }

        var start = await _log.ReadStartAsync(record.Position, new byte[ReadStartBytes], token);
        var header = start.Header;
        if (header.Lsn != record.Lsn
            || header.Kind != NodeLogKind.Entries
            || header.Lengths.Part3 != record.PayloadBytes)
        {
            throw new CorruptRecordException(
                $"Record {record.Lsn} of the node log is not where it was: record {header.Lsn} is there.");
        }

        byte[] payload = new byte[record.PayloadBytes];
        await _log.ReadPartAsync(record.Position, header, 3, payload, token);
        // A caller that reads part of a record will read the rest next.
        Cache.Add(record, payload);
        return payload;
    }
}
