namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// One Raft group's persistent state on this node: term, vote, and the entries after the base (the last compacted
/// index). Indexes are consecutive. All groups of a node share one append log and its syncs. A change is durable when
/// its call completes. One writer at a time; reads are thread safe.
/// </summary>
internal interface IRaftLog
{
    /// <summary>The most bytes of one append, with <see cref="GroupRecordCodec.SlotBytes"/> for each entry.</summary>
    int AppendBytesMax => int.MaxValue;

    /// <summary>The newest term seen; 0 in a new log.</summary>
    long Term { get; }

    /// <summary>The candidate voted for in <see cref="Term"/>; empty for none.</summary>
    ReadOnlyMemory<byte> Vote { get; }

    /// <summary>The last compacted index: the state machine covers the entries up to it. 0 in a new log.</summary>
    long BaseIndex { get; }

    long BaseTerm { get; }

    /// <summary>The index of the newest entry; <see cref="BaseIndex"/> when there is none.</summary>
    long LastIndex { get; }

    /// <summary>Records a term and its vote.</summary>
    ValueTask SetTermAsync(long term, ReadOnlyMemory<byte> vote, CancellationToken token);

    /// <summary>
    /// Truncates the log from <paramref name="startIndex"/> and appends the entries there. The index must be above the
    /// base and at most the last index + 1. Durable; costs one group-committed record.
    /// </summary>
    /// <exception cref="Ambry.Log.LogFullException">There is no room; nothing changed.</exception>
    /// <exception cref="IOException">The outcome is unknown: the group must stop.</exception>
    ValueTask AppendAsync(long startIndex, IReadOnlyList<RaftLogEntry> entries, CancellationToken token);

    /// <summary>The term of an entry or of the base; null when it is neither.</summary>
    long? TermAt(long index);

    /// <summary>Reads entries from an index on, up to the byte limit, but at least one if any exists.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The index is at or below the base, which may advance concurrently,
    /// or above the last index + 1.</exception>
    ValueTask<IReadOnlyList<RaftLogEntry>> ReadAsync(
        long fromIndex, long toIndex, int bytesMax, CancellationToken token);

    /// <summary>Empties the log and sets a new base, after the state machine was replaced.</summary>
    ValueTask ResetAsync(long baseIndex, long baseTerm, CancellationToken token);

    /// <summary>
    /// Allows compaction up to an index; some entries may stay. The node log frees segments that no group needs, so the
    /// base may advance to this index at any time.
    /// </summary>
    ValueTask TruncateToAsync(long index, CancellationToken token);
}

/// <param name="Kind">0 for a batch of commands, 1 for a configuration, 2 for a no-op.</param>
internal readonly record struct RaftLogEntry(long Index, long Term, byte Kind, ReadOnlyMemory<byte> Payload);
