using System.Text.Json;
using System.Text.Json.Serialization;
using Ambry.Backup.Format;
using Ambry.Protocol;

namespace Ambry.Backup.Runs;

/// <summary>
/// A backup's definition and all that the store knows of its runs, in one setting, so that one compare-and-swap guards
/// both. Layout: docs/formats.md, "Backup state". Immutable.
/// </summary>
internal sealed record BackupState
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryMax = TimeSpan.FromHours(1);

    /// <summary>A slow target holds up a run's progress for minutes.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromMinutes(10);

    /// <summary>Null if the backup was removed.</summary>
    public BackupDefinition? Definition { get; init; }

    /// <summary>The highest run number that was taken.</summary>
    public long LastRun { get; init; }

    /// <summary>The manifest that was committed last, partial or not.</summary>
    public string? Base { get; init; }

    /// <summary>Stands in for an unreadable base. No pruning, however late, deletes it or its packs.</summary>
    public string? Fallback { get; init; }

    /// <summary>The committed runs, by ascending number.</summary>
    public IReadOnlyList<KeptRun> Kept { get; init; } = [];

    /// <summary>This store's other manifests: partial ones, and those that a run was about to write.</summary>
    public IReadOnlyList<string> Announced { get; init; } = [];

    /// <summary>From a commit to the end of its pruning. An expired manifest that goes meanwhile is no loss.</summary>
    public bool IsPruning { get; init; }

    public IReadOnlyList<string> DamagedPacks { get; init; } = [];

    /// <summary>Until then no run expires and no pack goes: a target that was taken over may be arriving.</summary>
    public DateTimeOffset SparedUntil { get; init; }

    /// <summary>Whether the lock was added or raised during the newest run, so that the next one is due.</summary>
    public bool LacksLock { get; init; }

    /// <summary>The packs' turn to be read back.</summary>
    public long Turn { get; init; }

    public RunProgress? Running { get; init; }

    /// <summary>Those since the last commit. One is counted at its start, so a crash is not repeated at once.</summary>
    public int Attempts { get; init; }

    /// <summary>When the last attempt began, failed or was committed.</summary>
    public DateTimeOffset AttemptedAt { get; init; }

    public RunFailure? Failure { get; init; }

    /// <summary>Why the last check of the whole target did not end. Only a later one takes that back.</summary>
    public RunFailure? CheckFailure { get; init; }

    /// <summary>Whether a gateway that serves the handle API has seen this backup.</summary>
    public bool HasHandles { get; init; }

    [JsonIgnore]
    public KeptRun? NewestGood => Kept.LastOrDefault(run => run.Result == RunResult.Good);

    public RunProgress? RunningAt(DateTimeOffset now) => now - Running?.At < SilenceMax ? Running : null;

    /// <summary>Work that began with a definition has learnt nothing about another backup or address.</summary>
    public BackupState Require(BackupDefinition begun) =>
        Definition?.Id == begun.Id && Definition.Target == begun.Target
            ? this
            : throw new IOException("The backup was removed, moved or taken over meanwhile.");

    /// <summary>A manifest that this store never began to write shows a clone or a rollback.</summary>
    public string? FindForeign(IEnumerable<string> listed) =>
        listed.Except(Announced.Concat(Kept.Select(run => run.Id))).FirstOrDefault();

    /// <summary>Times in the future count by their distance, so that a wrong clock does not stop the runs.</summary>
    public bool IsDue(DateTimeOffset now)
    {
        if (Definition?.Every is not { Ticks: > 0 } every)
        {
            return false;
        }

        TimeSpan pauseMax = every < RetryMax ? every : RetryMax;
        TimeSpan since = (now - AttemptedAt).Duration();

        // One early run follows a deficient one. A deficiency that lasts must not multiply the runs.
        bool mayMend = Kept is [.., { Result: not RunResult.Good }] and ([_] or [.., { Result: RunResult.Good }, _]);
        bool isScheduled = Kept is not [.., var newest] || (now - newest.Moment).Duration() >= every
            || (mayMend && since >= pauseMax) || LacksLock;
        return isScheduled && (Attempts == 0 || since >= Backoff.Doubled(FirstRetry, pauseMax, Attempts - 1));
    }

    /// <summary>Marks the runs whose manifests are gone, and drops those that a pruning may have deleted.</summary>
    public BackupState WithListing(IReadOnlyCollection<string> listed)
    {
        HashSet<string> expired = FindExpired();
        var runs = from run in Kept
                   let isListed = listed.Contains(run.Id)
                   where isListed || run.IsMissing || !expired.Contains(run.Id)
                   select run with { IsMissing = !isListed };
        return this with { Kept = [.. runs] };
    }

    public BackupState WithRuns(Func<KeptRun, KeptRun> change) => this with { Kept = [.. Kept.Select(change)] };

    public BackupState WithDamage(IReadOnlyList<string> ids) =>
        WithRuns(run => ids.Contains(run.Id) ? run with { IsDamaged = true } : run).WithHeirs();

    /// <summary>The last good run before an inherited one that is damaged or missing becomes inherited too.</summary>
    public BackupState WithHeirs()
    {
        var heirs = Kept.Where(lost => lost is { IsInherited: true, Result: RunResult.Damaged or RunResult.Missing })
            .Select(lost => Kept.LastOrDefault(run => run.Run < lost.Run && run.Result == RunResult.Good)).ToList();
        return WithRuns(run => heirs.Contains(run) ? run with { IsInherited = true } : run);
    }

    /// <summary>The runs that an unfinished pruning may have deleted. A pruning that fails stays unfinished.</summary>
    private HashSet<string> FindExpired()
    {
        if (!IsPruning || Definition is null)
        {
            return [];
        }

        HashSet<string> chosen = Definition.Keep.Choose(Kept.Select(run => run.ToSummary()));
        return [.. Kept.Where(run => !run.IsInherited && run.Id != Base && run.Id != Fallback)
            .Select(run => run.Id).Except(chosen)];
    }
}

internal enum RunResult
{
    Good,
    Inexact,
    Incomplete,

    /// <summary>A check has found its manifest or one of its packs damaged.</summary>
    Damaged,

    /// <summary>The target's last listing lacked its manifest.</summary>
    Missing,
}

/// <param name="Bytes">The content of its versions.</param>
internal sealed record KeptRun(string Id, DateTimeOffset Moment, long Versions, long Bytes)
{
    public bool IsInexact { get; init; }

    public bool IsIncomplete { get; init; }

    public bool IsDamaged { get; init; }

    public bool IsMissing { get; init; }

    /// <summary>Among the last before a take-over. It may have what this store lacks, so it never expires.</summary>
    public bool IsInherited { get; init; }

    [JsonIgnore]
    public long Run => BackupNames.RunOf(Id);

    [JsonIgnore]
    public RunResult Result => IsMissing ? RunResult.Missing
        : IsDamaged ? RunResult.Damaged
        : IsIncomplete ? RunResult.Incomplete
        : IsInexact ? RunResult.Inexact
        : RunResult.Good;

    [JsonIgnore]
    public string ResultName => JsonNamingPolicy.CamelCase.ConvertName(Result.ToString());

    public static KeptRun Of(BackupSummary backup) => new(backup.Id, backup.Moment, backup.Versions, backup.StoredBytes)
    {
        IsInexact = backup.Marks.IsInexact,
        IsIncomplete = backup.Marks.IsIncomplete,
    };

    /// <summary>As much as retention needs.</summary>
    public BackupSummary ToSummary() => new(
        Id, "", Moment, Moment, IsPartial: false, new(false, Result != RunResult.Good, []), Versions, Bytes, 0);
}

/// <param name="At">When the run had come so far.</param>
internal sealed record RunProgress(
    long Run, DateTimeOffset StartedAt, DateTimeOffset At, long Versions, long TotalVersions, long CopiedBytes);

/// <param name="NeedsOperator">Whether no further attempt will mend it.</param>
internal sealed record RunFailure(DateTimeOffset At, string Message, bool NeedsOperator);

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BackupState))]
[JsonSerializable(typeof(BackupSecrets))]
internal sealed partial class RunJson : JsonSerializerContext;
