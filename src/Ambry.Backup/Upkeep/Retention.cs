using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Ambry.Backup.Format;

namespace Ambry.Backup.Upkeep;

/// <summary>
/// How many days, weeks and months keep their last backup. Only periods that have a backup count, so an outage expires
/// nothing, and a backup with a mark never displaces a good one. Periods are in UTC, and weeks begin on Monday. Pure.
/// </summary>
public sealed record Retention(int Days, int Weeks, int Months)
{
    public const string Syntax = "days, weeks and months, such as 7d,4w,12m";

    public static Retention Default { get; } = new(7, 4, 12);

    public static bool TryParse(string text, [NotNullWhen(true)] out Retention? retention)
    {
        retention = null;
        Dictionary<char, int> counts = [];
        foreach (string part in text.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries))
        {
            if (part is not [.. var number, ('d' or 'w' or 'm') and var unit]
                || !ushort.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out ushort count)
                || !counts.TryAdd(unit, count))
            {
                return false;
            }
        }

        retention = new(counts.GetValueOrDefault('d'), counts.GetValueOrDefault('w'), counts.GetValueOrDefault('m'));
        return true;
    }

    /// <summary>Returns the ids to keep. They always include the newest backup and the newest good one.</summary>
    public HashSet<string> Choose(IEnumerable<BackupSummary> backups)
    {
        // The runs give the order, so that a backup under a wrong clock does not hold its place for ever.
        BackupSummary[] all = [.. backups.Where(one => !one.IsPartial).OrderByDescending(one => one.Run)];
        BackupSummary[] good = [.. all.Where(one => one.IsGood)];
        List<BackupSummary> kept = [.. all.Take(1), .. good.Take(1)];
        (int Count, Func<DateTime, int> Period)[] rules =
        [
            (Days, DayOf), (Weeks, time => DayOf(time) / 7), (Months, time => (time.Year * 12) + time.Month),
        ];
        foreach ((int count, Func<DateTime, int> period) in rules)
        {
            kept.AddRange(good.DistinctBy(one => period(one.Moment.UtcDateTime)).Take(count));
            kept.AddRange(all.GroupBy(one => period(one.Moment.UtcDateTime)).Take(count)
                .Select(group => group.FirstOrDefault(one => one.IsGood) ?? group.First()));
        }

        return [.. kept.Select(one => one.Id)];
    }

    public override string ToString() => $"{Days}d,{Weeks}w,{Months}m";

    /// <summary>Day 0 is a Monday.</summary>
    private static int DayOf(DateTime time) => DateOnly.FromDateTime(time).DayNumber;
}
