using System.Text.Json;
using Ambry.Metadata;

namespace Ambry.Backup.Format;

/// <summary>One backup, which depends on no other manifest. Immutable.</summary>
/// <param name="State">The store's buckets, settings and keys. The format does not look into it.</param>
/// <param name="Pages">In the order of their rows: by bucket, by key, and then the newest version first.</param>
/// <param name="Packs">Every pack that the pages and their rows need, by name.</param>
public sealed record BackupManifest(
    int Format,
    BackupSummary Backup,
    JsonElement State,
    IReadOnlyList<PageEntry> Pages,
    IReadOnlyList<PackEntry> Packs);

/// <summary>The part of a manifest that a list of backups shows.</summary>
/// <param name="Id">The manifest's name, so that a renamed one is noticed.</param>
/// <param name="Moment">The time of the store's state that the backup shows.</param>
/// <param name="IsPartial">Whether the run was still going on. No restore uses such a manifest.</param>
/// <param name="Versions">The rows, with delete markers.</param>
/// <param name="StoredBytes">The content of all rows.</param>
/// <param name="WrittenBytes">The packs that this run uploaded.</param>
/// <param name="LockedUntil">By the target's clock.</param>
public sealed record BackupSummary(
    string Id,
    string Store,
    DateTimeOffset Moment,
    DateTimeOffset WrittenAt,
    bool IsPartial,
    BackupMarks Marks,
    long Versions,
    long StoredBytes,
    long WrittenBytes,
    DateTimeOffset? LockedUntil = null)
{
    public long Run => BackupNames.RunOf(Id);

    public bool IsGood => !IsPartial && Marks is { IsInexact: false, IsIncomplete: false };
}

/// <summary>The ways in which a backup falls short.</summary>
/// <param name="IsInexact">It shows more than one moment.</param>
/// <param name="IsIncomplete">It lacks something that the store has.</param>
/// <param name="Notes">Sentences that name what is affected. The caller bounds them.</param>
public sealed record BackupMarks(bool IsInexact, bool IsIncomplete, IReadOnlyList<string> Notes)
{
    public static BackupMarks None { get; } = new(false, false, []);
}

/// <summary>Rows of one bucket, compressed with gzip. A key's versions may continue in the next page.</summary>
/// <param name="PlainBytes">The length of the rows' text.</param>
/// <param name="Sha256">Of that text.</param>
public sealed record PageEntry(
    string Bucket,
    ObjectKey First,
    ObjectKey Last,
    int Rows,
    int PlainBytes,
    string Sha256,
    IReadOnlyList<PackExtent> Extents);

/// <param name="SizeBytes">The length of the file.</param>
/// <param name="PlainBytes">The length of its plaintext.</param>
/// <param name="LiveBytes">The part of the plaintext that this backup uses.</param>
/// <param name="Mac">The MAC in the file's header, so that a swapped pack is noticed.</param>
/// <param name="LockedUntil">By the target's clock.</param>
public sealed record PackEntry(
    string Name, int SizeBytes, int PlainBytes, int LiveBytes, string Mac, DateTimeOffset? LockedUntil = null);
