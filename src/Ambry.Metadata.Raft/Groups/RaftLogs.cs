using Ambry.Log;
using Ambry.Metadata.Storage;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// The logs of all groups of a node on one append log, so that one stream of syncs serves them all. What is written is
/// on the disk when a call completes, in every durability mode: a vote or an entry that a power cut takes back would
/// break the promise to the other members. Thread safe. The append log belongs to the caller.
/// </summary>
internal sealed partial class RaftLogs
{
    /// <summary>The term of everything a single member wrote before it became one of several.</summary>
    public const long MigratedTerm = 1;

    private const int ReadStartBytes = 64;

    private readonly IAppendLog _log;
    private readonly RaftLogOptions _options;
    private readonly ILogger _logger;
    private readonly RaftLog[] _groups;
    private readonly long[] _lastBatches;
    private volatile bool _needsMigration;

    // Whoever has set _isCutting owns _isStuck.
    private int _isCutting;
    private bool _isStuck;

    private RaftLogs(IAppendLog log, RaftLogOptions options, RaftLogReplay replay, ILogger logger)
    {
        (_log, _options, _logger) = (log, options, logger);
        _needsMigration = replay.NeedsMigration;
        _lastBatches = replay.LastBatches;
        Cache = new GroupRecordCache(options.CacheBytes);
        // An eighth is room for what frames a record.
        AppendBytesMax = (int)(Math.Min(log.Segments[^1].SizeBytes, options.SegmentBytes) / 8 * 7);
        _groups = [.. replay.States.Select((state, shard) => new RaftLog(shard, this, state))];
    }

    /// <summary>
    /// The log is a single member's: its batches are folded into the shards by it, then <see cref="MigrateAsync"/> lets
    /// the groups begin where the shards are.
    /// </summary>
    public bool NeedsMigration => _needsMigration;

    /// <summary>Of the single member: the newest batch of each shard; 0 for none.</summary>
    public IReadOnlyList<long> LastBatches => _lastBatches;

    public int ShardCount => _groups.Length;

    /// <summary>
    /// What the entries of one append may come to: their payloads and <see cref="GroupRecordCodec.SlotBytes"/> for
    /// each. Seven eighths of a segment.
    /// </summary>
    public int AppendBytesMax { get; }

    /// <summary>Records, not entries: of all groups.</summary>
    public long FirstLsn => _log.FirstLsn;

    public long DurableLsn => _log.SyncedLsn;

    /// <summary>Bytes the node log takes.</summary>
    public long UsedBytes => _log.UsedBytes;

    internal GroupRecordCache Cache { get; }

    /// <summary>How the log of a member's groups is opened.</summary>
    public static AppendLogOptions LogOptions(MetadataOptions options) => new()
    {
        SegmentBytes = options.LogSegmentBytes,
        Mode = options.Durability,
        // Kept from entries for the short records without which nothing can be cut.
        HeadroomBytes = options.LogSegmentBytes,
    };

    /// <summary>Reads the whole log and finds what each group has.</summary>
    /// <exception cref="CorruptRecordException">A record is damaged, missing, or makes no sense.</exception>
    public static async ValueTask<RaftLogs> OpenAsync(
        IAppendLog log, int shardCount, RaftLogOptions options, ILogger logger, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(shardCount, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(shardCount, ushort.MaxValue);
        options.Validate();
        // What is read must be on the disk before anybody builds on it.
        await log.SyncAsync(token);
        var replay = new RaftLogReplay(log, shardCount);
        await replay.RunAsync(token);
        Log.RaftLogsOpened(logger, shardCount, replay.Records, log.FirstLsn, log.DurableLsn);
        return new RaftLogs(log, options, replay, logger);
    }

    /// <exception cref="InvalidOperationException">The log is a single member's as yet.</exception>
    public IRaftLog For(int shard) => _needsMigration
        ? throw new InvalidOperationException("The node log is a single member's and has to be migrated to Raft first.")
        : _groups[shard];

    /// <summary>
    /// Lets every group begin behind what the single member's shard has applied and folded. One record: after a crash
    /// it is done or not begun.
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

    /// <summary>Everything that was answered is durable anyway; this waits for what is on its way.</summary>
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

    /// <summary>What entries take in one record.</summary>
    /// <exception cref="ArgumentException">There is none, or they do not follow each other.</exception>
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

    /// <summary>The entries of slots: from memory, or with one read for all of a record.</summary>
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
        // Who reads a part of it comes back for the rest.
        Cache.Add(record, payload);
        return payload;
    }
}
