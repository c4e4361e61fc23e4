using System.CommandLine;
using System.Globalization;
using Ambry.Admin.Api;
using Ambry.Control.Cluster;
using Ambry.Protocol;

namespace Ambry.Control.MetadataStore;

/// <summary>`ambryctl mapping backups`: the automatic backups, which are kept on the data disks.</summary>
internal static class StoredBackupsCommand
{
    private static readonly Argument<string> Id = new("ID")
    {
        Description = "The backup, as 'list' or 'find' prints it.",
    };

    private static readonly Option<bool> Yes = new("--yes")
    {
        Description = "Needed, as it cannot be undone.",
    };

    public static Command Create(ControlStreams io) =>
        new("backups", "The backups that the metadata store keeps on the data disks. 'ambry restore' finds them.")
        {
            CreateList(io),
            JobVerbs.Verb(
                io, "take", "Take a backup now, and delete those beyond the bound.", BackupApi.Take, (_, _) => new()),
            JobVerbs.Verb(
                io,
                "find",
                "Search the data nodes for all backups, also those from before a restore, which stay until you delete "
                + "them. Exit 1 when a replica did not answer.",
                BackupApi.Find,
                (_, _) => new()),
            CreateDelete(io),
        };

    private static Command CreateList(ControlStreams io)
    {
        var command = new Command("list", "List the backups of this store, newest first, and the last failure.")
        {
            AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            using AdminTarget target = AdminTarget.Of(parsed, io);
            (BackupList report, _) = await target.CallAsync(BackupApi.List, new NoRequest(), token);
            io.Result.Set("report", report);
            await PrintAsync(report, io.Output);
            return 0;
        });
        return command;
    }

    private static async Task PrintAsync(BackupList report, TextWriter output)
    {
        var table = new TextTable("ID", "TAKEN", "ITEMS", "SIZE");
        foreach (ListedBackup row in report.Backups)
        {
            string items = row.Items.ToString(CultureInfo.InvariantCulture);
            table.Add(row.Id, Formats.Time(row.TakenAt), items, Formats.Bytes(row.Bytes));
        }

        await (report.Backups.Count > 0 ? table.PrintAsync(output) : Task.CompletedTask);
        await output.WriteLineAsync(report.Backups.Count > 0
            ? $"the newest one equalled the store at {Formats.Time(report.CurrentAt)}"
            : "this store has no backup yet");
        if (report.IntervalSeconds == 0)
        {
            await output.WriteLineAsync("automatic backups are off in this process");
        }

        if (report.Fault is not null)
        {
            await output.WriteLineAsync($"the last attempt failed: {(PlainText)report.Fault}");
        }
    }

    private static Command CreateDelete(ControlStreams io)
    {
        var command = new Command("delete", "Delete one backup.")
        {
            Id, Yes, AdminTarget.Admin, ClusterOptions.Token,
        };
        command.SetAction(async (parsed, token) =>
        {
            if (!parsed.GetValue(Yes))
            {
                throw new UsageException("a deleted backup cannot be restored; confirm with --yes.");
            }

            using AdminTarget target = AdminTarget.Of(parsed, io);
            string id = parsed.GetValue(Id)!;
            await target.CallAsync(BackupApi.Delete, new DeleteBackupRequest(id), token);
            io.Result.Set("id", id);
            io.Output.WriteLine($"the backup {id} is deleted");
            return 0;
        });
        return command;
    }
}
