namespace Ambry.Store.Inspection;

/// <summary>The kind of a finding.</summary>
public enum VerifyFault
{
    /// <summary>Informational only.</summary>
    None,

    Descriptor,

    /// <summary>The log existed and is now missing.</summary>
    LogMissing,

    Manifest,

    /// <summary>The erase journal of an unfinished erasure is unreadable.</summary>
    EraseRedo,

    SegmentMissing,
    SegmentHeader,

    /// <summary>An expected record cannot be read.</summary>
    RecordMissing,

    /// <summary>A record whose header is intact and whose parts or padding are not.</summary>
    RecordDamaged,

    /// <summary>An intact record that is misplaced or cannot be decoded.</summary>
    RecordForeign,

    /// <summary>The block checksums do not match the content.</summary>
    BlockChecksum,

    IndexFile,

    /// <summary>Two index files cover the same records.</summary>
    IndexOverlap,

    /// <summary>Records are in no index file, though newer ones are.</summary>
    IndexGap,

    /// <summary>A record has no entry in the file that covers it.</summary>
    EntryMissing,

    /// <summary>An entry does not match its record.</summary>
    EntryWrong,

    /// <summary>An entry points at no intact record.</summary>
    EntryWithoutRecord,

    /// <summary>The index has newer records than the log.</summary>
    LogEndsEarly,

    Tokens,
}

/// <summary>One finding of a verification.</summary>
/// <param name="File">Relative to the verified folder.</param>
/// <param name="Offset">The offset in the file; null if none applies.</param>
/// <param name="Lsn">The affected record's LSN; null if none applies or it is unknown.</param>
public sealed record VerifyFinding(VerifyFault Fault, string File, long? Offset, long? Lsn, string Message);

/// <summary>The counts of a verification.</summary>
/// <param name="LastLsn">The LSN of the newest intact record; 0 in an empty log.</param>
/// <param name="Records">Live, intact records.</param>
/// <param name="NotIndexed">The newest records that no index file covers yet: the next start adds them.</param>
/// <param name="IsClosed">Whether the log ends with a closing mark, and so is unchanged since closing.</param>
public sealed record VerifyCounts(
    int Segments,
    long FirstLsn,
    long LastLsn,
    long Records,
    long Puts,
    long Deletes,
    long TtlUpdates,
    long Undeletes,
    long Erased,
    long LogBytes,
    int IndexFiles,
    long IndexEntries,
    long NotIndexed,
    bool IsClosed);

/// <summary>The outcome of verifying one store or one log.</summary>
/// <param name="Descriptor">Null for a standalone log, or if unreadable.</param>
/// <param name="Damage">Damage to data that was once durable; at most <see cref="MaxFindings"/> findings.</param>
/// <param name="MoreDamage">The number of further findings.</param>
/// <param name="Notes">Harmless findings: left-overs, an unfinished append, records not yet indexed.</param>
public sealed record VerifyReport(
    StorePlace Place,
    InspectedDescriptor? Descriptor,
    VerifyCounts Counts,
    IReadOnlyList<VerifyFinding> Damage,
    long MoreDamage,
    IReadOnlyList<VerifyFinding> Notes)
{
    public const int MaxFindings = 1000;

    public bool IsRight => Damage.Count == 0;
}

/// <summary>The progress of a verification.</summary>
public readonly record struct VerifyProgress(long BytesRead, long BytesTotal);
