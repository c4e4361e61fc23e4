using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Admin.Jobs;
using Ambry.Admin.Status;
using Ambry.Backup;
using Ambry.Backup.Format;
using Ambry.Backup.Runs;
using Ambry.Backup.Upkeep;
using Ambry.Configuration;

namespace Ambry.Admin.Handlers;

internal static class FullBackupHandlers
{
    private const string NoGateway = "backups run in processes that serve S3: ask a ready gateway";

    /// <summary>A run lists the target and reads all metadata.</summary>
    private static readonly TimeSpan EveryMin = TimeSpan.FromMinutes(1);

    /// <summary>Nobody can shorten a lock, so a slip of the finger must not set one for decades.</summary>
    private static readonly TimeSpan LockMax = TimeSpan.FromDays(3653);

    public static readonly AdminHandler List = AdminHandler.Of<NoRequest, FullBackupList>(
        FullBackupApi.List,
        async (call, _) => new FullBackupList(
        [
            .. (await RunnerOf(call).Catalog.ListAsync(call.Token))
                .Select(backup => Describe(backup, call.Process.Time.GetUtcNow())),
        ]));

    public static readonly AdminHandler CreateKey =
        AdminHandler.Immediate(FullBackupApi.CreateKey, (_, _) => new TextLine(BackupKey.Generate().Identity));

    public static readonly AdminHandler Add = AdminHandler.Of(FullBackupApi.Add, async (call, request) =>
    {
        BackupRunner runner = RunnerOf(call);
        BackupDefinition asked = ToDefinition(request);
        BackupState? before = await runner.Catalog.FindAsync(request.Name, call.Token);
        BackupDefinition backup = KeepProtection(asked, request, before);
        var secrets = new BackupSecrets(request.Key, request.AccessKey, request.SecretKey);
        try
        {
            var setup = new BackupSetup(runner.Services, runner.Catalog);
            bool isNew = await setup.AddAsync(backup, secrets, request.TakeOver, call.Token);
            call.Note = $"to {request.Target}{(request.TakeOver ? ", taken over" : "")}";
            string start = backup.Every == TimeSpan.Zero ? $"'ambryctl backup run {backup.Name}' runs it"
                : $"it runs every {Quantity.Format(backup.Every)}; see 'ambryctl backup list'";
            string kept = !request.TakeOver ? ""
                : await runner.Catalog.FindAsync(backup.Name, call.Token) is { Kept: [] }
                    ? ". The target has no run to take over; check its address if you expect one"
                : ". The last run that it takes over stays until you forget it. "
                    + $"Check the runs' content with 'ambryctl backup verify {backup.Name}'";
            kept += !request.TakeOver ? ""
                : ". If a copy of the target is still arriving, forget no run, and repeat this command within a week";
            string locks = !isNew && backup.Lock > (before?.Definition!.Lock ?? TimeSpan.Zero)
                ? ". This lock begins with the next run; earlier runs do not get it"
                : "";
            return new TextLine($"the backup {backup.Name} is {(isNew ? "added" : "changed")}: {start}{kept}{locks}");
        }
        catch (BackupException fault)
        {
            string anew = fault.Fault == BackupFault.NotFound && before is { Kept.Count: > 0 }
                ? $" To begin anew with an empty target, first run 'ambryctl backup remove {backup.Name}'."
                : "";
            return fault.Fault == BackupFault.OtherStore
                ? AdminError.Conflict(fault.Message)
                : AdminError.Invalid(fault.Message + anew);
        }
    });

    public static readonly AdminHandler Run = AdminHandler.Of(FullBackupApi.Run, async (call, request) =>
        await JobHandlers.StartAsync(call, (await JobsOfAsync(call, request.Name)).PlanRun(request.Compact)));

    public static readonly AdminHandler Verify = AdminHandler.Of(FullBackupApi.Verify, async (call, request) =>
        await JobHandlers.StartAsync(call, (await JobsOfAsync(call, request.Name)).PlanVerify()));

    public static readonly AdminHandler Forget = AdminHandler.Of(FullBackupApi.Forget, async (call, request) =>
    {
        long[] runs =
        [
            .. request.Runs.Split(',').Select(text => long.TryParse(text, CultureInfo.InvariantCulture, out long run)
                ? run
                : throw Invalid("runs has to be numbers, separated by commas")).Distinct(),
        ];
        call.Note = Findings.Name("run", runs);
        return await JobHandlers.StartAsync(call, (await JobsOfAsync(call, request.Name)).PlanForget(runs));
    });

    public static readonly AdminHandler Remove = AdminHandler.Of<FullBackupRequest, TextLine>(
        FullBackupApi.Remove,
        async (call, request) => await RunnerOf(call).Catalog.RemoveAsync(request.Name, call.Token)
            ? new TextLine($"the backup {request.Name} is removed; its files stay at the target")
            : Unknown(request.Name));

    public static BackupRunner RunnerOf(AdminContext call) =>
        call.Process.OfGateway(node => node.FullBackups, NoGateway).Runner;

    private static AdminError Unknown(string name) =>
        AdminError.NotFound($"there is no backup '{Findings.Clip(name)}'; see 'ambryctl backup list'");

    private static AdminException Invalid(string message) => new(AdminError.Invalid(message));

    private static async Task<FullBackupJobs> JobsOfAsync(AdminContext call, string name) =>
        await RunnerOf(call).Catalog.FindAsync(name, call.Token) is null
            ? throw new AdminException(Unknown(name))
            : new FullBackupJobs(RunnerOf(call), name);

    /// <summary>An option that was left out must not expire or unlock runs.</summary>
    private static BackupDefinition KeepProtection(
        BackupDefinition backup, AddBackupRequest request, BackupState? before) => before?.Definition is { } former
        ? backup with
        {
            Keep = request.Keep is null ? former.Keep : backup.Keep,
            Lock = request.Lock is null ? former.Lock : backup.Lock,
        }
        : request is { TakeOver: true, Keep: null }
            ? throw Invalid($"say which of the runs that you take over stay, such as --keep {backup.Keep}")
            : backup;

    private static BackupDefinition ToDefinition(AddBackupRequest request)
    {
        (TimeSpan span, long rate) = (default, 0);
        string? refusal = !BackupCatalog.IsName(request.Name) ? "a backup's name has up to 64 letters, digits, - and _"
            : (request.AccessKey is null) != (request.SecretKey is null) ? "give both the access and the secret key"
            : request.Waive?.Any(kind => kind != "handles") == true ? "only 'handles' can be waived"
            : request.Lock is { } locked
                && !(Quantity.TryParseDuration(locked, out span) && span >= TimeSpan.Zero && span <= LockMax)
                ? "the lock has to be a duration such as 30d, of at most ten years; or 0s for none"
            : request.Lock?.EndsWith('m') == true && span > TimeSpan.Zero
                ? "a lock's m would mean minutes, not months as in --keep; write days or hours, such as 365d"
            : request.Bandwidth is { } limit && !(Quantity.TryParseBytes(limit, out rate) && rate >= 64 << 10)
                ? "the bandwidth has to be a size such as 20MiB, of at least 64KiB"
            : null;
        if (!Quantity.TryParseDuration(request.Every ?? FullBackupApi.EveryDefault, out TimeSpan every)
            || (every > TimeSpan.Zero && every < EveryMin))
        {
            throw Invalid("the time between runs has to be a duration such as 24h, of at least 1m; or 0s for none");
        }

        if (!Retention.TryParse(request.Keep ?? FullBackupApi.KeepDefault, out Retention? keep) || refusal is not null)
        {
            throw Invalid(refusal ?? $"the runs to keep have to be {Retention.Syntax}");
        }

        return new BackupDefinition(default, request.Name, request.Target, "", "", default, every, keep)
        {
            Authority = request.Authority,
            Lock = span == TimeSpan.Zero ? null : span,
            BytesPerSecond = rate,
            WaivesHandles = request.Waive is [_, ..],
        };
    }

    private static FullBackupLine Describe(NamedBackup named, DateTimeOffset now)
    {
        string[] problems = [.. FullBackupRules.Find(named, now).Select(one => $"{one.Problem} {one.Remedy}")];
        if (named.State is not { Definition: { } backup } state)
        {
            return new FullBackupLine(named.Name, "an unknown target", 0, "all", [], problems);
        }

        var runs = state.Kept.Reverse()
            .Select(run => new KeptRunLine(run.Run, run.Moment, run.ResultName, run.Versions, run.Bytes)
            {
                IsInherited = run.IsInherited ? true : null,
            });
        var failure = state.Failure is { NeedsOperator: true } ? state.Failure : state.CheckFailure ?? state.Failure;
        return new(backup.Name, backup.Target, (long)backup.Every.TotalSeconds, $"{backup.Keep}", [.. runs], problems)
        {
            LockSeconds = (long?)backup.Lock?.TotalSeconds,
            BytesPerSecond = backup.BytesPerSecond == 0 ? null : backup.BytesPerSecond,
            GoodAt = state.NewestGood?.Moment,
            Running = state.RunningAt(now) is { } at
                ? new RunProgressLine(at.Run, at.StartedAt, at.Versions, at.TotalVersions, at.CopiedBytes)
                : null,
            Failure = failure?.Message,
            FailedAt = failure?.At,
        };
    }
}
