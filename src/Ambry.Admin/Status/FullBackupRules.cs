using Ambry.Admin.Api;
using Ambry.Backup.Runs;

namespace Ambry.Admin.Status;

/// <summary>Judges the backups of the whole store, at whichever gateway. Stateless.</summary>
internal static class FullBackupRules
{
    /// <exception cref="IOException">The metadata store is unavailable.</exception>
    public static async ValueTask<StatusFinding[]> AskAsync(ProcessView view, CancellationToken token) =>
        [.. (await ListAsync(view, token) ?? []).SelectMany(backup => Find(backup, view.Time.GetUtcNow()))];

    /// <inheritdoc cref="AskAsync"/>
    public static async ValueTask<string[]> FindNotesAsync(ProcessView view, CancellationToken token) =>
        await ListAsync(view, token) switch
        {
            null => [],
            [] => ["The store has no backup of its content. Add one with `ambryctl backup add`."],
            var all => [.. all.Select(backup => DescribeAge(backup, view.Time.GetUtcNow()) + ".")],
        };

    public static IEnumerable<StatusFinding> Find(NamedBackup named, DateTimeOffset now)
    {
        string name = named.Name;
        if (named.State is not { Definition: { } backup } state)
        {
            yield return ToFinding(
                $"The state of the backup {name} is unreadable",
                "Run `ambryctl backup remove`, and add it again with `--take-over`.");
            yield break;
        }

        if (backup.Every > TimeSpan.Zero && AgeOf(state, now) > 2 * backup.Every)
        {
            yield return ToFinding(
                $"{DescribeAge(named, now)}, and has missed two intervals",
                $"`ambryctl backup run {name}` names what keeps a run from being good.");
        }

        if (state.Failure is { NeedsOperator: true } failure)
        {
            yield return ToFinding(
                $"The backup {name} has failed: {failure.Message}",
                $"Remove the cause, and run `ambryctl backup run {name}`.");
        }
        else if (state.CheckFailure is { } check)
        {
            yield return ToFinding(
                $"The backup {name} has failed its check: {check.Message}",
                $"Remove the cause, and run `ambryctl backup verify {name}`.");
        }

        if (state.Kept.Where(run => run.IsDamaged || run.IsMissing).Select(run => run.Run).ToList() is [_, ..] runs)
        {
            yield return ToFinding(
                $"The target of the backup {name} has lost or damaged files of the {Findings.Name("run", runs)}",
                (now < state.SparedUntil
                    ? "If a copy of the target is arriving, wait, then repeat `add --take-over` and `verify`. Else: "
                    : "")
                + $"Check the target. Run `ambryctl backup verify {name}` and `run`, and `forget` the damaged runs.");
        }
    }

    /// <summary>Of the newest good run's moment, or else of the backup. A wrong clock hides no age.</summary>
    public static TimeSpan AgeOf(BackupState state, DateTimeOffset now) =>
        (now - (state.NewestGood?.Moment ?? state.Definition!.AddedAt)).Duration();

    /// <summary>Returns null in a process without an open gateway.</summary>
    public static async Task<IReadOnlyList<NamedBackup>?> ListAsync(ProcessView view, CancellationToken token) =>
        view.Node.FullBackups is { } worker ? await worker.Runner.Catalog.ListAsync(token) : null;

    private static string DescribeAge(NamedBackup backup, DateTimeOffset now)
    {
        if (backup.State?.NewestGood is not { } good)
        {
            return $"The backup {backup.Name} has no good run";
        }

        TimeSpan age = AgeOf(backup.State, now);
        string ago = age.TotalHours < 2 ? $"{(int)age.TotalMinutes} min"
            : age.TotalDays < 3 ? $"{(int)age.TotalHours} hours"
            : $"{(int)age.TotalDays} days";
        return $"The backup {backup.Name} has the store as it was {ago} ago, at {good.Moment:u}";
    }

    private static StatusFinding ToFinding(string problem, string remedy) =>
        Findings.Attention("fullBackup", problem, remedy, "backup.md");
}
