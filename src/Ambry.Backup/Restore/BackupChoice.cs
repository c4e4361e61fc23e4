using System.Globalization;
using Ambry.Backup.Format;

namespace Ambry.Backup.Restore;

/// <summary>The newest finished backup up to a time. Immutable.</summary>
/// <param name="Chosen">Null if there is none.</param>
/// <param name="PassedOver">Why manifests that may be newer cannot be read.</param>
internal sealed record BackupChoice(BackupSummary? Chosen, IReadOnlyList<BackupException> PassedOver)
{
    /// <param name="at">Null for any time.</param>
    public static async Task<BackupChoice> FindAsync(
        BackupRepository repository, DateTimeOffset? at, CancellationToken token)
    {
        IReadOnlyList<ListedBackup> listed = await repository.ListAsync(token);

        // Times are printed without their fractions.
        BackupSummary? chosen = listed.Select(one => one.Summary).OfType<BackupSummary>()
            .LastOrDefault(one => !one.IsPartial && !(one.Moment >= at?.AddSeconds(1)));
        var newer = listed.Where(one => one.Run >= (chosen?.Run ?? 0));
        return new(chosen, [.. newer.Select(one => one.Fault).OfType<BackupException>()]);
    }

    /// <summary>Null unless the text begins with a year. Without a zone, the time is in UTC.</summary>
    public static DateTimeOffset? ParseTime(string text) =>
        text is [_, _, _, _, '-', ..]
        && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
        && time.Year < 9999
            ? time
            : null;
}
