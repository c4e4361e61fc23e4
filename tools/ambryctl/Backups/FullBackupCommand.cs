using System.CommandLine;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Control.MetadataStore;
using Ambry.Protocol;

namespace Ambry.Control.Backups;

/// <summary>`ambryctl backup`: backups of the whole store.</summary>
internal static class FullBackupCommand
{
    private static readonly Argument<string> Name = new("NAME") { Description = "The backup." };

    private static readonly Argument<string?> OnlyName = new("NAME")
    {
        Description = "Only this backup.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<long[]> Runs = new("RUN")
    {
        Description = "The numbers of the runs, as 'ambryctl backup list' shows them.",
        Arity = ArgumentArity.OneOrMore,
    };

    private static readonly Option<bool> Compact = new("--compact")
    {
        Description = "Refer to no pack that holds content of versions that are gone, as after an erasure.",
    };

    private static readonly Option<bool> Yes = new("--yes") { Description = "Needed, as it cannot be undone." };

    [TopLevelVerb("backup")]
    public static Command Create(ControlStreams io) => new("backup", "Back up the whole store to a folder or any S3.")
    {
        AddBackupCommand.Create(io),
        JobVerbs.Verb(
            io,
            "run",
            "Back up now. Exit 1 unless the backup is good.",
            FullBackupApi.Run,
            (parsed, _) => new(parsed.GetValue(Name)!, parsed.GetValue(Compact)),
            Name,
            Compact),
        CreateList(io),
        RestoreBackupCommand.Create(io),
        JobVerbs.Verb(
            io,
            "verify",
            "Read and check all kept runs. Exit 1 if anything is damaged or missing.",
            FullBackupApi.Verify,
            (parsed, _) => new(parsed.GetValue(Name)!),
            Name),
        JobVerbs.Verb(
            io,
            "forget",
            "Delete runs from the target. Exit 1 if one stays.",
            FullBackupApi.Forget,
            ToForget,
            Name,
            Runs,
            Yes),
        CreateRemove(io),
    };

    private static ForgetRunsRequest ToForget(ParseResult parsed, Faults faults)
    {
        if (!parsed.GetValue(Yes))
        {
            faults.Add("what only these runs have is gone afterwards; confirm with --yes.");
        }

        return new(parsed.GetValue(Name)!, string.Join(',', parsed.GetValue(Runs)!));
    }

    private static Command CreateRemove(ControlStreams io)
    {
        var command = new Command("remove", "End a backup. Its files stay at the target, and your key opens them.")
        {
            Name, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            await target.ReportAsync(FullBackupApi.Remove, new(parsed.GetValue(Name)!), token);
            return 0;
        });
        return command;
    }

    private static Command CreateList(ControlStreams io)
    {
        var command = new Command("list", "Show the backups with their kept runs, progress and problems.")
        {
            OnlyName, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            string? name = parsed.GetValue(OnlyName);
            (FullBackupList all, _) = await target.CallAsync(FullBackupApi.List, new NoRequest(), token);
            FullBackupLine[] backups = [.. all.Backups.Where(backup => name is null || backup.Name == name)];
            io.Result.Set("backups", backups);
            if (backups is [] && name is not null)
            {
                throw new IOException($"{target.Address}: there is no backup '{name}'");
            }

            io.Output.Write(backups is [] ? "the store has no backup; see 'ambryctl backup add'\n" : "");
            foreach (FullBackupLine backup in backups)
            {
                await PrintAsync(backup, io.Output);
            }

            return 0;
        });
        return command;
    }

    private static async Task PrintAsync(FullBackupLine backup, TextWriter output)
    {
        foreach (PlainText line in Describe(backup))
        {
            await output.WriteLineAsync($"{line}");
        }

        var table = new TextTable("RUN", "MOMENT", "RESULT", "VERSIONS", "SIZE");
        foreach ((long run, DateTimeOffset moment, string result, long versions, long bytes) in backup.Runs)
        {
            table.Add($"{run}", Formats.Time(moment), result, $"{versions}", Formats.Bytes(bytes));
        }

        await (backup.Runs is [] ? output.WriteLineAsync("  no run has ended yet") : table.PrintAsync(output));
    }

    private static IEnumerable<string> Describe(FullBackupLine backup)
    {
        yield return $"{backup.Name}: to {backup.Target}, "
            + (backup.EverySeconds == 0 ? "no schedule" : $"every {Duration(backup.EverySeconds)}")
            + $", keeps {backup.Keep}" + (backup.LockSeconds is { } locked ? $", locks for {Duration(locked)}" : "")
            + (backup.BytesPerSecond is { } rate ? $", at most {Formats.Bytes(rate)}/s" : "");
        if (backup.Running is { } run)
        {
            yield return $"  run {run.Run} since {Formats.Time(run.StartedAt)}: {run.Versions} of {run.TotalVersions} "
                + $"versions, {Formats.Bytes(run.CopiedBytes)} copied";
        }

        foreach (KeptRunLine kept in backup.Runs.Where(one => one.IsInherited == true))
        {
            yield return $"  run {kept.Run} was taken over, and stays until you forget it";
        }

        if (backup.Failure is not null)
        {
            yield return $"  failed at {Formats.Time(backup.FailedAt)}: {backup.Failure}";
        }

        foreach (string problem in backup.Problems)
        {
            yield return $"  {problem}";
        }
    }

    private static string Duration(long seconds) =>
        seconds % 86_400 == 0 ? $"{seconds / 86_400}d"
        : seconds % 3600 == 0 ? $"{seconds / 3600}h"
        : seconds % 60 == 0 ? $"{seconds / 60}m"
        : $"{seconds}s";
}
