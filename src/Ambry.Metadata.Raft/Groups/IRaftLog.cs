namespace Ambry.Metadata.Raft.Groups;

/// <summary>
/// What one Raft group keeps on this node: term, vote, and a suffix of its log behind a base. Indexes rise by one. All
/// groups of a node share one append log and its syncs. A change is durable when its call completes. One changer at a
/// time; reads are thread safe.
/// </summary>
internal interface IRaftLog
{
    /// <summary>The newest term seen; 0 in a new log.</summary>
    long Term { get; }

    /// <summary>Who got the vote in <see cref="Term"/>; empty for nobody.</summary>
    ReadOnlyMemory<byte> Vote { get; }

    /// <summary>Entries up to here are gone: the state machine has them. 0 in a new log.</summary>
    long BaseIndex { get; }

    long BaseTerm { get; }

    /// <summary>Of the newest entry; <see cref="BaseIndex"/> when there is none.</summary>
    long LastIndex { get; }

    /// <summary>Records a term and who got the vote in it.</summary>
    ValueTask SetTermAsync(long term, ReadOnlyMemory<byte> vote, CancellationToken token);

    /// <summary>
    /// Puts entries at <paramref name="startIndex"/>, which is behind the base and not beyond the end + 1; what was
    /// there and behind it is gone for good, after a crash too. One record, one share of a sync.
    /// </summary>
    /// <exception cref="Ambry.Log.LogFullException">There is no room; nothing changed.</exception>
    /// <exception cref="IOException">The outcome is unknown: the group must stop.</exception>
    ValueTask AppendAsync(long startIndex, IReadOnlyList<RaftLogEntry> entries, CancellationToken token);

    /// <summary>The term of an entry or of the base; null when it is neither.</summary>
    long? TermAt(long index);

    /// <summary>
    /// Entries from an index on, in order: at least one when there is one, no more than fit the bytes.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The index is at or below the base, which may have moved since it
    /// was asked for, or beyond the end + 1.</exception>
    ValueTask<IReadOnlyList<RaftLogEntry>> ReadAsync(
        long fromIndex, long toIndex, int bytesMax, CancellationToken token);

    /// <summary>The state machine was replaced: the log is empty behind a new base.</summary>
    ValueTask ResetAsync(long baseIndex, long baseTerm, CancellationToken token);

    /// <summary>
    /// Entries up to an index are not needed any more; some of them may stay. The node's log gives segments back when
    /// no group needs them: then the base moves, at any time and up to this index.
    /// </summary>
    ValueTask TruncateToAsync(long index, CancellationToken token);
}

/// <param name="Kind">0 for a batch of commands, 1 for a configuration, 2 for nothing.</param>
internal readonly record struct RaftLogEntry(long Index, long Term, byte Kind, ReadOnlyMemory<byte> Payload);
