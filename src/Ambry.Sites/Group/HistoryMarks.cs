using System.Collections.Immutable;

namespace Ambry.Sites.Group;

/// <summary>
/// The marks that this site has issued to its peers, and those that it has received, by the peer's number. They are
/// stored with the data, and roll back with it. Immutable.
/// </summary>
internal sealed record HistoryMarks(
    ImmutableSortedDictionary<int, HistoryMark> Issued,
    ImmutableSortedDictionary<int, HistoryMark> Seen,
    Rollback? LastRollback = null)
{
    public const string SettingName = "site/marks";

    public static HistoryMarks None { get; } =
        new(ImmutableSortedDictionary<int, HistoryMark>.Empty, ImmutableSortedDictionary<int, HistoryMark>.Empty);
}

/// <param name="Restores">The issuing site's last restore. A restore voids all earlier marks.</param>
/// <param name="At">By the issuing site's clock. It plays no part in the order of marks.</param>
internal sealed record HistoryMark(int Restores, long Count, DateTimeOffset At)
{
    public bool IsAfter(int restores, long count) => (Restores, Count).CompareTo((restores, count)) > 0;
}

/// <summary>A start from an older copy of the site's files, which a peer has revealed.</summary>
/// <param name="WritesSince">Clients may have written this site's later versions after that start.</param>
internal sealed record Rollback(DateTimeOffset DetectedAt, DateTimeOffset CopiedAt, DateTimeOffset WritesSince);
