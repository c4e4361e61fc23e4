using System.Buffers.Binary;
using Ambry.Log;
using Ambry.Metadata.Storage;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// Encodes Raft records in the node log. Payloads are part 3 and everything else is part 0, because only short records
/// without content may use the log's headroom. Layout: docs/formats.md, "Metadata: node log entry".
/// </summary>
internal static class GroupRecordCodec
{
    public const int EntriesHeaderBytes = 16;
    public const int SlotBytes = 13;
    public const int VoteBytesMax = 1024;

    private const byte Version = 1;
    private const int TermHeaderBytes = 12;
    private const int BaseBytes = 20;
    private const int MigrationHeaderBytes = 12;
    private const byte EmptyFlag = 1;

    public static byte[] WriteEntries(int shard, long startIndex, IReadOnlyList<RaftLogEntry> entries)
    {
        byte[] bytes = Start(shard, EntriesHeaderBytes + (SlotBytes * entries.Count));
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(4), startIndex);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(12), entries.Count);
        var slot = bytes.AsSpan(EntriesHeaderBytes);
        foreach (var entry in entries)
        {
            BinaryPrimitives.WriteInt64LittleEndian(slot, entry.Term);
            BinaryPrimitives.WriteInt32LittleEndian(slot[8..], entry.Payload.Length);
            slot[12] = entry.Kind;
            slot = slot[SlotBytes..];
        }

        return bytes;
    }

    public static byte[] WriteTerm(int shard, long term, ReadOnlySpan<byte> vote)
    {
        byte[] bytes = Start(shard, TermHeaderBytes + vote.Length);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(4), term);
        vote.CopyTo(bytes.AsSpan(TermHeaderBytes));
        return bytes;
    }

    public static byte[] WriteBase(int shard, long index, long term, bool isEmpty)
    {
        byte[] bytes = Start(shard, BaseBytes);
        bytes[1] = isEmpty ? EmptyFlag : (byte)0;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(4), index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), term);
        return bytes;
    }

    public static byte[] WriteMigration(long term, IReadOnlyList<long> indexes)
    {
        byte[] bytes = Start(indexes.Count, MigrationHeaderBytes + (8 * indexes.Count));
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(4), term);
        for (int i = 0; i < indexes.Count; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(MigrationHeaderBytes + (8 * i)), indexes[i]);
        }

        return bytes;
    }

    /// <summary>The shard of a record of one group.</summary>
    /// <exception cref="CorruptRecordException">The record's shard or version is unknown.</exception>
    public static int ReadShard(LogRecord record, int shardCount)
    {
        var bytes = record.Part0.Span;
        int least = record.Header.Kind switch
        {
            NodeLogKind.Batch => NodeLog.HeaderBytes,
            NodeLogKind.Entries => EntriesHeaderBytes + SlotBytes,
            NodeLogKind.Term => TermHeaderBytes,
            NodeLogKind.Base => BaseBytes,
            _ => int.MaxValue,
        };
        Require(bytes.Length >= least && bytes[0] == Version, record, "is not of a known kind and version");
        Require(
            bytes[1] == 0 || (bytes[1] == EmptyFlag && record.Header.Kind == NodeLogKind.Base),
            record,
            "has a false flag");
        int shard = BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..]);
        Require(shard < shardCount, record, $"is of shard {shard} of {shardCount}");
        return shard;
    }

    public static (long StartIndex, RaftLogSlot[] Slots) ReadEntries(LogRecord record)
    {
        var bytes = record.Part0.Span;
        long start = BinaryPrimitives.ReadInt64LittleEndian(bytes[4..]);
        int count = BinaryPrimitives.ReadInt32LittleEndian(bytes[12..]);
        Require(
            start > 0 && count > 0 && bytes.Length == EntriesHeaderBytes + ((long)SlotBytes * count),
            record,
            "has a wrong entry count");
        var container = new GroupRecord(record.Header.Lsn, record.Position, record.Part3.Length);
        var slots = new RaftLogSlot[count];
        long offset = 0;
        for (int i = 0; i < count; i++)
        {
            var slot = bytes[(EntriesHeaderBytes + (SlotBytes * i))..];
            long term = BinaryPrimitives.ReadInt64LittleEndian(slot);
            int length = BinaryPrimitives.ReadInt32LittleEndian(slot[8..]);
            Require(
                term >= 0 && length >= 0 && offset + length <= record.Part3.Length, record, "has a false entry");
            slots[i] = new RaftLogSlot(container, term, (int)offset, length, slot[12]);
            offset += length;
        }

        Require(offset == record.Part3.Length, record, "has more bytes than entries");
        return (start, slots);
    }

    public static (long Term, byte[] Vote) ReadTerm(LogRecord record)
    {
        long term = BinaryPrimitives.ReadInt64LittleEndian(record.Part0.Span[4..]);
        byte[] vote = record.Part0.Span[TermHeaderBytes..].ToArray();
        Require(term >= 0 && vote.Length <= VoteBytesMax, record, "has a false term or vote");
        return (term, vote);
    }

    public static (long Index, long Term, bool IsEmpty) ReadBase(LogRecord record)
    {
        var bytes = record.Part0.Span;
        long index = BinaryPrimitives.ReadInt64LittleEndian(bytes[4..]);
        long term = BinaryPrimitives.ReadInt64LittleEndian(bytes[12..]);
        Require(bytes.Length == BaseBytes && index >= 0 && term >= 0, record, "has a false base");
        return (index, term, bytes[1] == EmptyFlag);
    }

    public static (long Term, long[] Indexes) ReadMigration(LogRecord record, int shardCount)
    {
        var bytes = record.Part0.Span;
        Require(
            bytes.Length == MigrationHeaderBytes + (8 * shardCount)
                && bytes[0] == Version
                && bytes[1] == 0
                && BinaryPrimitives.ReadUInt16LittleEndian(bytes[2..]) == shardCount,
            record,
            "does not take over all shards");
        var indexes = new long[shardCount];
        for (int i = 0; i < shardCount; i++)
        {
            indexes[i] = BinaryPrimitives.ReadInt64LittleEndian(bytes[(MigrationHeaderBytes + (8 * i))..]);
            Require(indexes[i] >= 0, record, "has a false index");
        }

        return (BinaryPrimitives.ReadInt64LittleEndian(bytes[4..]), indexes);
    }

    /// <exception cref="CorruptRecordException">The condition is false.</exception>
    public static void Require(bool holds, LogRecord record, string what)
    {
        if (!holds)
        {
            throw new CorruptRecordException(
                $"Record {record.Header.Lsn} of the node log, kind {record.Header.Kind}, {what}.");
        }
    }

    private static byte[] Start(int shard, int length)
    {
        byte[] bytes = new byte[length];
        bytes[0] = Version;
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(2), checked((ushort)shard));
        return bytes;
    }
}
