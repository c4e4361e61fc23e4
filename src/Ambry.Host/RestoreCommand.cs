#pragma warning disable RS0030 // A backup is often only readable: the disk seam opens for writing.
using System.CommandLine;
using System.CommandLine.Parsing;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Log;
using Ambry.Node;
using Ambry.Node.DiskSets;
using Ambry.Node.Restore;

namespace Ambry.Host;

/// <summary>
/// `ambry restore`: restores a data folder's metadata store from surviving replicas or from a backup, while no
/// process uses the folder. Blobs are not changed.
/// </summary>
internal static class RestoreCommand
{
    private const int Failed = 1;

    private static readonly Option<string[]> Data = new("--data")
    {
        Description = "The data folder of the process that is to have the metadata store; it must not have one. "
            + "For a disk set, all its folders, unchanged: as a range like /data{1...4}, or by repeating the option.",
        HelpName = "DIR",
    };

    private static readonly Option<string> Config = new("--config")
    {
        Description = "The configuration of that process. Without --data it is that of a cluster, whose data nodes are "
            + "searched for backups.",
        HelpName = "FILE",
    };

    private static readonly Option<string> BackupFile = new(FolderRestore.FileFlag)
    {
        Description = "A file from 'ambryctl mapping backup'. Without it, the newest state on the data disks.",
        HelpName = "FILE",
    };

    private static readonly Option<string> Backup = new("--backup")
    {
        Description = "Restore this backup of the data disks, not the newest.",
        HelpName = "ID",
    };

    private static readonly Option<string[]> Replica = new("--replica")
    {
        Description = "The folder 'mapping' of a surviving metadata replica, moved aside; repeat it for each one. "
            + "A disk set and a cluster from URLs find their replicas themselves.",
        HelpName = "DIR",
    };

    private static readonly Option<bool> BackupOnly = new("--backup-only")
    {
        Description = "Restore exactly the backup: use no surviving replica, and add no later object from the disks.",
    };

    private static readonly Option<bool> SettingsOnly = new(ContentlessRestore.SettingsOnlyFlag)
    {
        Description = "With --file, when the data disks are lost: restore the users, buckets and settings, and no "
            + "keys, so that a sync from a copy uploads every object.",
    };

    private static readonly Option<bool> List = new("--list")
    {
        Description = "Print the backups on the data disks, newest first, and restore nothing.",
    };

    private static readonly Option<string> Keys = new(FolderRestore.KeysFlag)
    {
        Description = "The key ring that opens the access keys of the backup, when the data folder does not have it: "
            + "the file 'keys' of the folder that was backed up, or what 'keyRing' names.",
        HelpName = "FILE",
    };

    private static readonly Option<bool> WithoutKeys = new(FolderRestore.WithoutKeysFlag)
    {
        Description = "Restore although access keys and encrypted objects are refused until the key ring is found.",
    };

    public static Command Create()
    {
        var command = new Command(
            "restore", "Restore the metadata store of a stopped process from surviving replicas or from a backup.")
        {
            Data, Config, BackupFile, Backup, Replica, BackupOnly, SettingsOnly, List, Keys, WithoutKeys,
        };
        command.Validators.Add(RequireOneForm);
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        try
        {
            Console.Out.WriteLine(await RestoreAsync(parsed, token));
            return 0;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or CorruptRecordException
            or StartupException)
        {
            await ProcessLife.PrintErrorAsync(fault.Message);
        }
        catch (OperationCanceledException)
        {
            Console.Error.WriteLine("ambry: stopped; nothing was restored.");
        }

        return Failed;
    }

    private static async Task<string> RestoreAsync(ParseResult parsed, CancellationToken token)
    {
        // Check the arguments first: a wrong name must not leave a new folder behind.
        using Stream? file = parsed.GetValue(BackupFile) is { } path ? File.OpenRead(Path.GetFullPath(path)) : null;
        string[] replicas = [.. (parsed.GetValue(Replica) ?? []).Select(RequireFolder)];
        string[] folders = await StoppedFolders.ExpandAsync(parsed.GetValue(Data) ?? []);

        // New disks get a single store, which their first start grows into a set.
        bool areNew = file is not null && !parsed.GetValue(BackupOnly) && folders.All(IsBlank);
        ServerOptions options =
            await ReadOptionsAsync(parsed.GetValue(Config), areNew ? [.. folders.Take(1)] : folders, token);
        var sources = new RestoreSources(file, parsed.GetValue(Backup), replicas, parsed.GetValue(BackupOnly));
        var restore = new FolderRestore(options, Machine.Real, sources, ProcessLife.PrintErrorAsync)
        {
            Keys = parsed.GetValue(Keys) is { } named ? Path.GetFullPath(named) : null,
            NeedsKeys = !parsed.GetValue(WithoutKeys),
            OmitsObjects = parsed.GetValue(SettingsOnly),
            GrowsIntoSet = folders.Length > 1,
        };
        return parsed.GetValue(List) ? await restore.ListAsync(token) : await restore.RunAsync(token);
    }

    private static bool IsBlank(string folder) =>
        !DevFolder.HoldsStore(folder) && !File.Exists(Path.Join(folder, DiskLabel.FileName));

    private static string RequireFolder(string path) => Directory.Exists(path)
        ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))
        : throw new IOException($"the replica {path} is not a folder. Nothing was restored.");

    private static async Task<ServerOptions> ReadOptionsAsync(
        string? config, string[] folders, CancellationToken token)
    {
        ServerOptions options = await StoppedFolders.ReadOptionsAsync(folders, config, token);
        return options.Has(NodeRole.Metadata) ? options : throw new StartupException(
            $"{config}: name the configuration of a process with the role \"metadata\".");
    }

    private static void RequireOneForm(CommandResult result)
    {
        if (result.GetResult(Data) is null && result.GetResult(Config) is null)
        {
            result.AddError($"Name either the folder with {Data.Name}, or its configuration with {Config.Name}.");
        }
        else if (CountGiven(BackupFile, Backup, Replica, List) > 1)
        {
            result.AddError($"{BackupFile.Name}, {Backup.Name}, {Replica.Name} and {List.Name} exclude each other.");
        }
        else if (CountGiven(Replica, BackupOnly) > 1)
        {
            result.AddError($"{Replica.Name} and {BackupOnly.Name} exclude each other.");
        }
        else if (CountGiven(SettingsOnly) > 0 && (CountGiven(BackupFile) == 0 || CountGiven(BackupOnly) > 0))
        {
            result.AddError($"{SettingsOnly.Name} needs {BackupFile.Name}, and excludes {BackupOnly.Name}.");
        }

        int CountGiven(params Option[] all) => all.Count(option => result.GetResult(option) is { Implicit: false });
    }
}
