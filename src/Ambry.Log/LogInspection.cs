namespace Ambry.Log;

/// <summary>The contents of a log's folder, as <see cref="LogInspector"/> found them.</summary>
/// <param name="Manifest">Null when there is none, or when it is damaged.</param>
/// <param name="ManifestDamage">Describes the manifest's damage; null if there is none.</param>
/// <param name="HasEraseJournal">An erasure was interrupted; opening the log replays it.</param>
/// <param name="Segments">Live segments in log order, then missing and left-over ones.</param>
public sealed record LogInspection(
    string Folder,
    InspectedManifest? Manifest,
    string? ManifestDamage,
    bool HasEraseJournal,
    IReadOnlyList<InspectedSegment> Segments)
{
    /// <summary>
    /// The records of the unfinished erasure, which may be partly overwritten. Null if the erase journal is damaged.
    /// </summary>
    public IReadOnlyList<LogPosition>? Erasing { get; init; } = [];
}

/// <summary>The contents of a log's manifest.</summary>
/// <param name="Through">Ordinary segments up to this number are live only if listed.</param>
public sealed record InspectedManifest(
    Guid LogId, long Through, uint NextCompacted, IReadOnlyList<InspectedManifestEntry> Entries);

/// <summary>A live sealed segment, as the manifest lists it.</summary>
/// <param name="EndOffset">Where its records end; 0 for an ordinary one, whose end is found by reading.</param>
/// <param name="Records">Records of a compacted one; 0 for an ordinary one.</param>
public sealed record InspectedManifestEntry(
    uint Number, long FirstLsn, long LastLsn, long EndOffset, long Records);

/// <summary>A segment's role in its log.</summary>
public enum InspectedSegmentRole
{
    Live,

    /// <summary>The segment belongs to the log, but its file is missing.</summary>
    Missing,

    /// <summary>A rewrite or a truncation left it; it is deleted when the log is opened.</summary>
    LeftOver,
}

/// <summary>One segment's file and header.</summary>
/// <param name="FileBytes">Length of the file; 0 when it is missing.</param>
/// <param name="IsHeaderIntact">If false, the next three fields are unknown.</param>
/// <param name="HeaderFirstLsn">The first LSN according to the header.</param>
/// <param name="LiveFirstLsn">The first live LSN; 0 if the segment is not live.</param>
public sealed record InspectedSegment(
    uint Number,
    string Path,
    InspectedSegmentRole Role,
    long FileBytes,
    bool IsHeaderIntact,
    Guid LogId,
    long HeaderFirstLsn,
    long SizeBytes,
    long LiveFirstLsn);

/// <summary>The state of the bytes at a position.</summary>
public enum InspectedRecordState
{
    Intact,

    /// <summary>The header is intact, a part or the padding is not.</summary>
    DamagedPart,

    /// <summary>No intact header is here, and an intact record follows later in the segment.</summary>
    DamagedHeader,

    /// <summary>The mark of a log that was closed.</summary>
    ClosingMark,
}

/// <summary>One record of a segment, or a stretch of bytes where one should be.</summary>
/// <param name="Header">Default for <see cref="InspectedRecordState.DamagedHeader"/>.</param>
/// <param name="DurableLsn">The newest record that was durable when this one was written.</param>
/// <param name="SizeBytes">Bytes up to the next record.</param>
/// <param name="IsLive">False before the first live LSN of a segment, or in one that is not live.</param>
public sealed record InspectedRecord(
    LogPosition Position,
    InspectedRecordState State,
    LogRecordHeader Header,
    long DurableLsn,
    long SizeBytes,
    bool IsLive);
