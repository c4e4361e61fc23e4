using Ambry.Log;
using Ambry.Metadata.Storage;

namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// One group's Raft log, stored in the node log. Readers see only durable changes. After a failed write or sync every
/// later call fails, because only reopening can determine the state on disk. Thread safe; changes are serialized,
/// including truncation of the node log.
/// </summary>
internal sealed class RaftLog : IRaftLog
{
    private const int ReadTries = 4;

    private readonly int _shard;
    private readonly RaftLogs _node;
    private readonly RaftLogIndex _state;
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _changing = new(1);
    private long _releasable;
    private volatile IOException? _fault;

    public RaftLog(int shard, RaftLogs node, RaftLogIndex state)
    {
        (_shard, _node, _state) = (shard, node, state);
        _releasable = state.BaseIndex;
    }

    public int AppendBytesMax => _node.AppendBytesMax;

    public long Term
    {
        get
        {
            lock (_gate)
            {
                return _state.Term;
            }
        }
    }

    public ReadOnlyMemory<byte> Vote
    {
        get
        {
            lock (_gate)
            {
                return _state.Vote;
            }
        }
    }

    public long BaseIndex
    {
        get
        {
            lock (_gate)
            {
                return _state.BaseIndex;
            }
        }
    }

    public long BaseTerm
    {
        get
        {
            lock (_gate)
            {
                return _state.BaseTerm;
            }
        }
    }

    public long LastIndex
    {
        get
        {
            lock (_gate)
            {
                return _state.LastIndex;
            }
        }
    }

    public long? TermAt(long index)
    {
        ThrowIfFaulted();
        lock (_gate)
        {
            return _state.TermAt(index);
        }
    }

    /// <exception cref="ArgumentOutOfRangeException">The term is below the current one, or the vote is too
    /// long.</exception>
    public async ValueTask SetTermAsync(long term, ReadOnlyMemory<byte> vote, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(vote.Length, GroupRecordCodec.VoteBytesMax, nameof(vote));
        await EnterAsync(token);
        try
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(term, Term);
            if (term == Term && vote.Span.SequenceEqual(Vote.Span))
            {
                return;
            }

            await WriteTermAsync(term, vote.ToArray(), token);
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <exception cref="ArgumentException">The entries are not consecutive, or exceed
    /// <see cref="RaftLogs.AppendBytesMax"/>.</exception>
    public async ValueTask AppendAsync(
        long startIndex, IReadOnlyList<RaftLogEntry> entries, CancellationToken token)
    {
        long bytes = _node.BytesOf(entries, startIndex);
        if (bytes > _node.AppendBytesMax)
        {
            throw new ArgumentException($"{bytes} bytes of entries are more than one record holds.", nameof(entries));
        }

        await EnterAsync(token);
        try
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(startIndex, BaseIndex);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(startIndex, LastIndex + 1);
            await WriteEntriesAsync(startIndex, entries, token);
        }
        finally
        {
            _changing.Release();
        }
    }

    public async ValueTask ResetAsync(long baseIndex, long baseTerm, CancellationToken token)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(baseIndex);
        ArgumentOutOfRangeException.ThrowIfNegative(baseTerm);
        await EnterAsync(token);
        try
        {
            byte[] header = GroupRecordCodec.WriteBase(_shard, baseIndex, baseTerm, isEmpty: true);
            var record = await WriteAsync(new LogAppend(NodeLogKind.Base, header), token);
            lock (_gate)
            {
                _state.Reset(baseIndex, baseTerm, record.Lsn);
                _releasable = baseIndex;
            }
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <remarks>
    /// Released entries stay while the node log is within its retention. The new base is recorded only when the node
    /// log is truncated.
    /// </remarks>
    public async ValueTask TruncateToAsync(long index, CancellationToken token)
    {
        ThrowIfFaulted();
        token.ThrowIfCancellationRequested();
        lock (_gate)
        {
            _releasable = Math.Max(_releasable, Math.Min(index, _state.LastIndex));
        }

        await _node.CutAsync(token);
        ThrowIfFaulted();
    }

    public async ValueTask<IReadOnlyList<RaftLogEntry>> ReadAsync(
        long fromIndex, long toIndex, int bytesMax, CancellationToken token)
    {
        for (int tries = 1; ; tries++)
        {
            ThrowIfFaulted();
            token.ThrowIfCancellationRequested();
            var slots = SlotsOf(fromIndex, toIndex, bytesMax);
            try
            {
                return await _node.ReadPayloadsAsync(fromIndex, slots, token);
            }
            catch (SegmentGoneException) when (tries < ReadTries)
            {
                // The log was truncated meanwhile: the entries are gone or were copied forward.
                continue;
            }
        }
    }

    /// <summary>Starts this group's log at a migration record.</summary>
    public void Migrate(long index, long term, long lsn)
    {
        lock (_gate)
        {
            _state.Reset(index, term, lsn);
            _state.SetTerm(term, default, lsn);
            _releasable = index;
        }
    }

    /// <summary>
    /// The LSN of the oldest needed record, if the needed entries are too large to copy forward;
    /// <see cref="long.MaxValue"/> if the group does not block the truncation.
    /// </summary>
    public long HeldFrom(long cutLsn, long copyBytesMax)
    {
        lock (_gate)
        {
            long lsn = _state.LastIndex > _releasable ? _state[_releasable + 1].Record.Lsn : long.MaxValue;
            return lsn < cutLsn && _state.BytesBehind(_releasable, copyBytesMax) > copyBytesMax ? lsn : long.MaxValue;
        }
    }

    /// <summary>
    /// Copies this group's needed entries, base, term and vote forward from below an LSN, so that the node log can be
    /// truncated there. Each record restates existing state, so a crash between them is harmless.
    /// </summary>
    /// <returns>False when the group needs more than may be copied.</returns>
    public async ValueTask<bool> LeaveAsync(long cutLsn, long copyBytesMax, CancellationToken token)
    {
        await EnterAsync(token);
        try
        {
            // Entries may have arrived meanwhile.
            if (HeldFrom(cutLsn, copyBytesMax) != long.MaxValue)
            {
                return false;
            }

            await CopyForwardAsync(cutLsn, token);
            long index = LastBelow(cutLsn);
            if (index != BaseIndex || _state.BaseLsn < cutLsn)
            {
                await MoveBaseAsync(index, token);
            }

            if (_state.TermLsn < cutLsn)
            {
                await WriteTermAsync(Term, Vote, token);
            }

            return true;
        }
        finally
        {
            _changing.Release();
        }
    }

    private async ValueTask CopyForwardAsync(long cutLsn, CancellationToken token)
    {
        (long from, long to) = (0, 0);
        lock (_gate)
        {
            (from, to) = (_releasable + 1, _state.LastIndex);
            if (from > to || _state[from].Record.Lsn >= cutLsn)
            {
                return;
            }
        }

        var entries = await _node.ReadPayloadsAsync(from, SlotsOf(from, to, int.MaxValue), token);
        await WriteEntriesAsync(from, entries, token);
    }

    private async ValueTask MoveBaseAsync(long index, CancellationToken token)
    {
        long term = _state.TermAt(index)!.Value;
        byte[] header = GroupRecordCodec.WriteBase(_shard, index, term, isEmpty: false);
        var record = await WriteAsync(new LogAppend(NodeLogKind.Base, header), token);
        lock (_gate)
        {
            _state.MoveBase(index, term, record.Lsn);
        }
    }

    private async ValueTask WriteTermAsync(long term, ReadOnlyMemory<byte> vote, CancellationToken token)
    {
        byte[] header = GroupRecordCodec.WriteTerm(_shard, term, vote.Span);
        var record = await WriteAsync(new LogAppend(NodeLogKind.Term, header), token);
        lock (_gate)
        {
            _state.SetTerm(term, vote, record.Lsn);
        }
    }

    private async ValueTask WriteEntriesAsync(
        long startIndex, IReadOnlyList<RaftLogEntry> entries, CancellationToken token)
    {
        byte[] header = GroupRecordCodec.WriteEntries(_shard, startIndex, entries);
        byte[] payload = new byte[entries.Sum(entry => entry.Payload.Length)];
        int offset = 0;
        foreach (var entry in entries)
        {
            entry.Payload.CopyTo(payload.AsMemory(offset));
            offset += entry.Payload.Length;
        }

        var append = new LogAppend(NodeLogKind.Entries, header, Part3: payload);
        var record = await WriteAsync(append, token);
        var container = new GroupRecord(record.Lsn, record.Position, payload.Length);
        var slots = new RaftLogSlot[entries.Count];
        offset = 0;
        for (int i = 0; i < slots.Length; i++)
        {
            slots[i] = new RaftLogSlot(container, entries[i].Term, offset, entries[i].Payload.Length, entries[i].Kind);
            offset += slots[i].Length;
        }

        _node.Cache.Add(container, payload);
        lock (_gate)
        {
            _state.Put(startIndex, slots);
            // A released index that now holds another entry is needed again.
            _releasable = Math.Min(_releasable, startIndex - 1);
        }
    }

    private async ValueTask<AppendedRecord> WriteAsync(LogAppend record, CancellationToken token)
    {
        try
        {
            return await _node.WriteAsync(record, token);
        }
        catch (IOException failure) when (failure is not LogFullException)
        {
            _fault = failure;
            throw;
        }
    }

    private RaftLogSlot[] SlotsOf(long fromIndex, long toIndex, int bytesMax)
    {
        lock (_gate)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(fromIndex, _state.BaseIndex);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(fromIndex, _state.LastIndex + 1);
            var slots = new List<RaftLogSlot>();
            long bytes = 0;
            for (long index = fromIndex; index <= Math.Min(toIndex, _state.LastIndex); index++)
            {
                var slot = _state[index];
                bytes += slot.Length;
                if (slots.Count > 0 && bytes > bytesMax)
                {
                    break;
                }

                slots.Add(slot);
            }

            return [.. slots];
        }
    }

    private long LastBelow(long lsn)
    {
        lock (_gate)
        {
            return _state.LastBelow(lsn, _releasable);
        }
    }

    private async ValueTask EnterAsync(CancellationToken token)
    {
        ThrowIfFaulted();
        await _changing.WaitAsync(token);
        if (_fault is not null)
        {
            _changing.Release();
            ThrowIfFaulted();
        }
    }

    private void ThrowIfFaulted()
    {
        if (_fault is { } fault)
        {
            throw new IOException($"The log of shard {_shard} has failed: {fault.Message}", fault);
        }
    }
}
