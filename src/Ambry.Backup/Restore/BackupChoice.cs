using System.Globalization;
using Ambry.Backup.Format;

namespace Ambry.Backup.Restore;

/// <summary>The newest finished backup up to a time. Immutable.</summary>
/// <param name="Chosen">Null if there is none.</param>
/// <param name="PassedOver">Why manifests that may be newer cannot be read.</param>
internal sealed record BackupChoice(BackupSummary? Chosen, IReadOnlyList<BackupException> PassedOver)
{
    /// <summary>Not null if the newest backup is empty, as that of a new store that took the target over is.</summary>
    public string? Doubt { get; private init; }

    /// <summary>Whether an unreadable manifest precedes the next finished one, and so may fit the time.</summary>
    public bool IsNextUnreadable { get; private init; }

    /// <summary>Whether the time is that of the chosen backup, so that the operator wants no later one.</summary>
    public bool IsNamed { get; private init; }

    /// <param name="at">Null for any time.</param>
    public static async Task<BackupChoice> FindAsync(
        BackupRepository repository, DateTimeOffset? at, CancellationToken token)
    {
        // Times are printed without their fractions.
        bool Fits(BackupSummary one) => !one.IsPartial && !(one.Moment >= at?.AddSeconds(1));

        // An older manifest that cannot be opened, as on a failing disk, must not stop a restore.
        IReadOnlyList<ListedBackup> listed =
            await repository.ListFromAsync(one => Fits(one) && (at is not null || one.Versions > 0), token);
        var finished = listed.Select(one => one.Summary).OfType<BackupSummary>().Where(one => !one.IsPartial).ToList();
        BackupSummary? chosen = finished.LastOrDefault(Fits);
        var newer = listed.Where(one => one.Run >= (chosen?.Run ?? 0));
        return new(chosen, [.. newer.Select(one => one.Fault).OfType<BackupException>()])
        {
            IsNextUnreadable = newer
                .TakeWhile(one => one.Summary is not { IsPartial: false } || one.Run == chosen?.Run)
                .Any(one => one.Fault is not null),
            IsNamed = chosen is not null && at?.ToUnixTimeSeconds() == chosen.Moment.ToUnixTimeSeconds(),
            Doubt = at is null && chosen is { Versions: 0 } && finished.FindLast(one => one.Versions > 0) is { } full
                ? $"the newest backup has no objects; --at {full.Moment.UtcDateTime:s}Z takes the last one that has "
                    + $"some, and --at {chosen.Moment.UtcDateTime:s}Z the empty one"
                : null,
        };
    }

    /// <summary>Null unless the text begins with a year. Without a zone, the time is in UTC.</summary>
    public static DateTimeOffset? ParseTime(string text) =>
        text is [_, _, _, _, '-', ..]
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        && time.Year < 9999
            ? time
            : null;
}
