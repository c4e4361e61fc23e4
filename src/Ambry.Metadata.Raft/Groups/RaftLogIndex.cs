using Ambry.Log;
using Ambry.Metadata.Storage;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// What the records of one group come to: term, vote, base, and the entries behind it. The same steps serve the replay
/// of the log, which may begin in the midst of a group's history, and what is appended later. Not thread safe.
/// </summary>
internal sealed class RaftLogIndex
{
    private readonly List<RaftLogSlot> _slots = [];
    private bool _isBaseKnown;
    private long _first = 1;

    /// <param name="isWhole">The log has all records from the first on: nothing known means nothing there.</param>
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

    /// <summary>Puts entries at an index; what was there and behind it is gone.</summary>
    public void Put(long start, IReadOnlyList<RaftLogSlot> slots)
    {
        if (start < _first || start > _first + _slots.Count)
        {
            // In a replay only: the records between are cut off, and a base to come says that they are not needed.
            _slots.Clear();
            _first = start;
        }

        int keep = (int)(start - _first);
        _slots.RemoveRange(keep, _slots.Count - keep);
        _slots.AddRange(slots);
    }

    /// <summary>Moves the base; entries behind it stay.</summary>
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

    /// <summary>Begins anew behind a base.</summary>
    public void Reset(long index, long term, long lsn)
    {
        _slots.Clear();
        _first = index + 1;
        (BaseIndex, BaseTerm, BaseLsn, _isBaseKnown) = (index, term, lsn, true);
    }

    /// <summary>The newest of the first entries, up to an index, whose records all lie below an LSN; or the
    /// base.</summary>
    public long LastBelow(long lsn, long upTo)
    {
        // Records of later entries are never older: entries only ever come in at the end.
        (long low, long high) = (BaseIndex, Math.Min(upTo, LastIndex));
        while (low < high)
        {
            long middle = low + ((high - low + 1) / 2);
            (low, high) = this[middle].Record.Lsn < lsn ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    /// <summary>Payload bytes of the entries behind an index, counted up to a bound.</summary>
    public long BytesBehind(long index, long bound)
    {
        long bytes = 0;
        for (long i = index + 1; i <= LastIndex && bytes <= bound; i++)
        {
            bytes += this[i].Length + GroupRecordCodec.SlotBytes;
        }

        return bytes;
    }

    /// <summary>Takes a record of this group while the log is replayed.</summary>
    /// <exception cref="CorruptRecordException">It cannot follow what was before.</exception>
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

    /// <summary>Whether the replayed records make a whole.</summary>
    /// <exception cref="CorruptRecordException">Something is missing.</exception>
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
                $"The node log lacks entries of shard {shard}: its base is {BaseIndex}, the next is {_first}.");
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
