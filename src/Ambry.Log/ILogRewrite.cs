using Ambry.Disks;

namespace Ambry.Log;

/// <summary>
/// One compaction cycle: copies the retained records of an LSN range into one new segment, which replaces the sources.
/// Order: copy, seal, commit, release. The commit is atomic across a crash. Disposing without a commit deletes the
/// target. Not thread safe.
/// </summary>
public interface ILogRewrite : IAsyncDisposable
{
    /// <summary>The first LSN that the rewrite replaces.</summary>
    long FirstLsn { get; }

    /// <summary>
    /// Copies a record with the same LSN, kind, parts and checksums. Records must come in LSN order, from any number of
    /// sealed segments. Returns null if the record does not fit; the caller then commits the copies so far.
    /// </summary>
    /// <exception cref="CorruptRecordException">The record's header is damaged; the rewrite can go on without
    /// it.</exception>
    /// <exception cref="DiskFullException">No space for the target. Dispose the rewrite; the log stays
    /// usable.</exception>
    ValueTask<RewrittenRecord?> TryCopyAsync(LogPosition source, CancellationToken token);

    /// <summary>
    /// Makes the copies and the target's directory entry durable, and the copies readable by position.
    /// </summary>
    /// <exception cref="DiskFullException">No space for the target. Dispose the rewrite; the log stays
    /// usable.</exception>
    ValueTask SealAsync(CancellationToken token);

    /// <summary>
    /// Durably replaces the records from <see cref="FirstLsn"/> to <paramref name="lastLsn"/> with the copies. The
    /// range may end inside the last source. Sources stay readable by position until released.
    /// </summary>
    /// <exception cref="IOException">The outcome is unknown; the log has failed and must be reopened.</exception>
    ValueTask CommitAsync(long lastLsn, CancellationToken token);

    /// <summary>
    /// Removes the sources from the log; call it once no lookup leads to them. Each file is deleted after its last
    /// reader ends. A partly live source is kept.
    /// </summary>
    ValueTask ReleaseSourcesAsync(CancellationToken token);
}

/// <summary>The new position of a copied record.</summary>
/// <param name="IsDamaged">A part fails its checksum. It was copied unchanged, so readers still detect that.</param>
public readonly record struct RewrittenRecord(LogPosition Position, bool IsDamaged);
