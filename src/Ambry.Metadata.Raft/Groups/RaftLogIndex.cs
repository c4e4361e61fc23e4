using Ambry.Log;
using Ambry.Metadata.Storage;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// The in-memory state of one Raft log: term, vote, base and the entries after it. Live appends and replay use the same
/// operations; a replay may begin in the middle of a group's history. Not thread safe.
/// </summary>
internal sealed class RaftLogIndex
{
    private readonly List<RaftLogSlot> _slots = [];
    private bool _isBaseKnown;
    private long _first = 1;

    /// <param name="isWhole">The log was never truncated, so state without a record does not exist.</param>
    public RaftLogIndex(bool isWhole)
    {
        _isBaseKnown = isWhole;
    }

    public long Term { get; private set; }

    public ReadOnlyMemory<byte> Vote { get; private set; }

    /// <summary>LSN of the record with term and vote; 0 for none.</summary>
    public long TermLsn { get; private set; }

    public long BaseIndex { get; private set; }

    public long BaseTerm { get; private set; }

    /// <summary>LSN of the record with the base; 0 for none.</summary>
    public long BaseLsn { get; private set; }

    public long LastIndex => _slots.Count == 0 ? BaseIndex : _first + _slots.Count - 1;

    public RaftLogSlot this[long index] => _slots[(int)(index - _first)];

    public long? TermAt(long index) =>
        index == BaseIndex ? BaseTerm : index > BaseIndex && index <= LastIndex ? this[index].Term : null;

    public void SetTerm(long term, ReadOnlyMemory<byte> vote, long lsn) => (Term, Vote, TermLsn) = (term, vote, lsn);

    /// <summary>Truncates from an index and appends the entries there.</summary>
    public void Put(long start, IReadOnlyList<RaftLogSlot> slots)
    {
        if (start < _first || start > _first + _slots.Count)
        {
            // Only during replay: the records in the gap were truncated, and a later base record covers them.
            _slots.Clear();
            _first = start;
        }

        int keep = (int)(start - _first);
        _slots.RemoveRange(keep, _slots.Count - keep);
        _slots.AddRange(slots);
    }

    /// <summary>Moves the base; entries after it stay.</summary>
    public void MoveBase(long index, long term, long lsn)
    {
        long end = _first + _slots.Count;
        if (index >= end)
        {
            _slots.Clear();
            _first = index + 1;
        }
        else if (index >= _first)
        {
            _slots.RemoveRange(0, (int)(index + 1 - _first));
            _first = index + 1;
        }

        (BaseIndex, BaseTerm, BaseLsn, _isBaseKnown) = (index, term, lsn, true);
    }

    /// <summary>Drops all entries and sets a new base.</summary>
    public void Reset(long index, long term, long lsn)
    {
        _slots.Clear();
        _first = index + 1;
        (BaseIndex, BaseTerm, BaseLsn, _isBaseKnown) = (index, term, lsn, true);
    }

    /// <summary>
    /// The highest index, within a bound, up to which all records lie below an LSN; at least the base.
    /// </summary>
    public long LastBelow(long lsn, long upTo)
    {
        // LSNs never decrease with the index, because entries are added only at the end.
        (long low, long high) = (BaseIndex, Math.Min(upTo, LastIndex));
        while (low < high)
        {
            long middle = low + ((high - low + 1) / 2);
            (low, high) = this[middle].Record.Lsn < lsn ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    /// <summary>Payload bytes of the entries after an index, counted up to a bound.</summary>
    public long BytesBehind(long index, long bound)
    {
        long bytes = 0;
        for (long i = index + 1; i <= LastIndex && bytes <= bound; i++)
        {
            bytes += this[i].Length + GroupRecordCodec.SlotBytes;
        }

        return bytes;
    }

    /// <summary>Replays one record of this group.</summary>
    /// <exception cref="CorruptRecordException">The record contradicts the earlier ones.</exception>
    public void Replay(LogRecord record)
    {
        switch (record.Header.Kind)
        {
            case NodeLogKind.Entries:
                var (start, slots) = GroupRecordCodec.ReadEntries(record);
                GroupRecordCodec.Require(!_isBaseKnown || start > BaseIndex, record, "begins at or below the base");
                Put(start, slots);
                break;
            case NodeLogKind.Term:
                var (term, vote) = GroupRecordCodec.ReadTerm(record);
                GroupRecordCodec.Require(term >= Term, record, $"goes back from term {Term} to {term}");
                SetTerm(term, vote, record.Header.Lsn);
                break;
            default:
                ReplayBase(record);
                break;
        }
    }

    /// <summary>Checks that the replayed state is complete.</summary>
    /// <exception cref="CorruptRecordException">A record is missing.</exception>
    public void RequireWhole(int shard, bool isCut)
    {
        if (isCut && (!_isBaseKnown || TermLsn == 0))
        {
            throw new CorruptRecordException(
                $"The node log has been cut, but has no base or no vote of shard {shard} behind the cut.");
        }

        if (_slots.Count > 0 && _first != BaseIndex + 1)
        {
            throw new CorruptRecordException(
                $"The node log lacks entries of shard {shard}: it is compacted to {BaseIndex}, the next is {_first}.");
        }
    }

    private void ReplayBase(LogRecord record)
    {
        var (index, term, isEmpty) = GroupRecordCodec.ReadBase(record);
        if (isEmpty)
        {
            Reset(index, term, record.Header.Lsn);
            return;
        }

        GroupRecordCodec.Require(!_isBaseKnown || index >= BaseIndex, record, "takes the base back");
        bool isKnown = index >= _first && index < _first + _slots.Count;
        GroupRecordCodec.Require(!isKnown || this[index].Term == term, record, "has another term than its entry");
        MoveBase(index, term, record.Header.Lsn);
    }
}
