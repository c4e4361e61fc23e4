#pragma warning disable RS0030 // The exported files are the operator's, and keep their objects' times.
using System.CommandLine;
using Ambry.Backup;
using Ambry.Backup.Export;
using Ambry.Backup.Format;
using Ambry.Backup.Targets;
using Ambry.Disks;

namespace Ambry.Host.Backups;

/// <summary>`ambry backup export`: writes the current objects of a backup as plain files.</summary>
internal static class ExportCommand
{
    private const int Failed = 1;

    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private static readonly Argument<string> Scope = new("BUCKET/PREFIX")
    {
        Description = "The bucket or prefix to export. By default all buckets.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string> To =
        new("--to") { Description = "A new or empty folder.", HelpName = "DIR", Required = true };

    private static readonly Option<bool> Secrets =
        new("--secrets") { Description = "Also write the key ring and the root keys." };

    public static Command Create()
    {
        Command command = BackupArguments.Verb("export", "Write the current objects of a backup as plain files.");
        command.Add(Scope);
        command.Add(To);
        command.Add(Secrets);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        try
        {
            string folder = Path.GetFullPath(parsed.GetRequiredValue(To));
            if (Directory.Exists(folder)
                && !SystemFiles.Instance.List(folder).All(FileSystems.IsOfSystem))
            {
                throw new IOException($"{folder} is not empty. An export overwrites nothing, so name a new folder.");
            }

            BackupKey key = BackupArguments.ReadKey(parsed);
            using IBackupTarget target = await BackupArguments.OpenAsync(BackupArguments.ReadAddress(parsed), token);
            var repository = new BackupRepository(target, key);
            (BackupManifest manifest, string? objection) = await BackupArguments.ChooseAsync(parsed, repository, token);
            await using BackupReader reader = repository.OpenReader(manifest);
            bool isWhole = await ExportAsync(parsed, reader, folder, token);
            await (objection is null ? Task.CompletedTask : ProcessLife.PrintErrorAsync(objection));
            return isWhole && objection is null ? 0 : Failed;
        }
        catch (Exception fault) when (
            fault is BackupException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            await ProcessLife.PrintErrorAsync(fault.Message);
            return Failed;
        }
    }

    private static async Task<bool> ExportAsync(
        ParseResult parsed, BackupReader reader, string folder, CancellationToken token)
    {
        using var disk = new FileDisk(folder);
        using var export = new BackupExport(reader, disk, ProcessLife.PrintErrorAsync)
        {
            Placed = (path, version) => TrySetTime(Path.Join(folder, path), version.LastModified),
        };
        string Done() => $"{export.Objects:N0} objects with {export.Bytes:N0} bytes";
        await using (TimeProvider.System.CreateTimer(
            _ => Console.Error.WriteLine($"{Done()} so far"), null, ProgressInterval, ProgressInterval))
        {
            await export.RunAsync(parsed.GetValue(Scope) ?? "", parsed.GetValue(Secrets) ? disk : null, token);
        }

        new PlainFolder(folder).Sync();
        Console.Out.WriteLine($"Exported {Done()} to {folder}.");
        if (export.Escaped > 0)
        {
            Console.Out.WriteLine(
                $"Keys that are no safe paths: {export.Escaped:N0}. {ExportFolder.EscapedList} lists their files.");
        }

        if (export.Failures > 0)
        {
            await ProcessLife.PrintErrorAsync($"the export is incomplete. Errors above: {export.Failures:N0}.");
        }

        return export.Failures == 0;
    }

    /// <summary>Some shares refuse it, which is no reason to stop.</summary>
    private static bool TrySetTime(string path, DateTimeOffset time)
    {
        try
        {
            File.SetLastWriteTimeUtc(path, time.UtcDateTime);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return false;
        }
    }
}
