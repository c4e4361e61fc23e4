using Ambry.Metadata.Raft.Groups;

namespace Ambry.Testing.Metadata;

/// <summary>
/// The model of a group's log: a list behind a lock, with faults on demand. What it answered it keeps, so a node that
/// starts again over the same object has lost nothing. Thread safe.
/// </summary>
internal sealed class MemoryRaftLog : IRaftLog
{
    private readonly Lock _gate = new();
    private readonly List<RaftLogEntry> _entries = [];
    private ReadOnlyMemory<byte> _vote;
    private long _term;
    private long _baseIndex;
    private long _baseTerm;
    private TaskCompletionSource? _held;

    public long Term => Locked(() => _term);

    public ReadOnlyMemory<byte> Vote => Locked(() => _vote);

    public long BaseIndex => Locked(() => _baseIndex);

    public long BaseTerm => Locked(() => _baseTerm);

    public long LastIndex => Locked(() => End);

    /// <summary>When set, every change fails with it and has no effect.</summary>
    public IOException? Failure { get; set; }

    /// <summary>Changes that were made, to tell what something costs.</summary>
    public int Changes { get; private set; }

    private long End => _baseIndex + _entries.Count;

    /// <summary>All entries it has, in order.</summary>
    public IReadOnlyList<RaftLogEntry> Entries() => Locked(() => _entries.ToArray());

    /// <summary>Makes changes wait until <see cref="Release"/>: a disk that is slow to sync.</summary>
    public void Hold() => _held ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Release() => Interlocked.Exchange(ref _held, null)?.TrySetResult();

    public ValueTask SetTermAsync(long term, ReadOnlyMemory<byte> vote, CancellationToken token) =>
        ChangeAsync(
            () =>
            {
                ArgumentOutOfRangeException.ThrowIfLessThan(term, _term);
                _term = term;
                _vote = vote.ToArray();
            },
            token);

    public ValueTask AppendAsync(long startIndex, IReadOnlyList<RaftLogEntry> entries, CancellationToken token)
    {
        for (int i = 0; i < entries.Count; i++)
        {
            ArgumentOutOfRangeException.ThrowIfNotEqual(entries[i].Index, startIndex + i, nameof(entries));
        }

        return ChangeAsync(
            () =>
            {
                ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(startIndex, _baseIndex);
                ArgumentOutOfRangeException.ThrowIfGreaterThan(startIndex, End + 1);
                ArgumentOutOfRangeException.ThrowIfZero(entries.Count, nameof(entries));
                int keep = (int)(startIndex - _baseIndex - 1);
                _entries.RemoveRange(keep, _entries.Count - keep);
                _entries.AddRange(entries.Select(entry => entry with { Payload = entry.Payload.ToArray() }));
            },
            token);
    }

    public long? TermAt(long index)
    {
        lock (_gate)
        {
            return index == _baseIndex
                ? _baseTerm
                : index > _baseIndex && index <= End
                    ? _entries[(int)(index - _baseIndex - 1)].Term
                    : null;
        }
    }

    public ValueTask<IReadOnlyList<RaftLogEntry>> ReadAsync(
        long fromIndex, long toIndex, int bytesMax, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        lock (_gate)
        {
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(fromIndex, _baseIndex);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(fromIndex, End + 1);
            var found = new List<RaftLogEntry>();
            long bytes = 0;
            for (long index = fromIndex; index <= Math.Min(toIndex, End); index++)
            {
                var entry = _entries[(int)(index - _baseIndex - 1)];
                bytes += entry.Payload.Length;
                if (found.Count > 0 && bytes > bytesMax)
                {
                    break;
                }

                found.Add(entry);
            }

            return ValueTask.FromResult<IReadOnlyList<RaftLogEntry>>(found);
        }
    }

    public ValueTask ResetAsync(long baseIndex, long baseTerm, CancellationToken token) =>
        ChangeAsync(
            () =>
            {
                ArgumentOutOfRangeException.ThrowIfNegative(baseIndex);
                _entries.Clear();
                (_baseIndex, _baseTerm) = (baseIndex, baseTerm);
            },
            token);

    public ValueTask TruncateToAsync(long index, CancellationToken token) =>
        ChangeAsync(
            () =>
            {
                long to = Math.Min(index, End);
                if (to > _baseIndex)
                {
                    int gone = (int)(to - _baseIndex);
                    _baseTerm = _entries[gone - 1].Term;
                    _entries.RemoveRange(0, gone);
                    _baseIndex = to;
                }
            },
            token);

    private async ValueTask ChangeAsync(Action change, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        if (_held is { } held)
        {
            await held.Task.WaitAsync(token);
        }

        if (Failure is { } failure)
        {
            throw failure;
        }

        lock (_gate)
        {
            change();
            Changes++;
        }
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }
}
