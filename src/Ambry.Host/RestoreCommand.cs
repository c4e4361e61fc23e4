using Ambry.Identity.Kms;

#pragma warning disable RS0030 // A backup is often only readable: the disk seam opens for writing.
using System.CommandLine;
using Ambry.Disks;
using Ambry.Host.Credentials;
using Ambry.Host.MetadataStore;
using Ambry.Identity.Accounts;
using Ambry.Identity.Secrets;
using Ambry.Log;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Host;

/// <summary>
/// `ambry restore`: restores a data folder's metadata store from a backup, while no process uses the folder. Blobs are
/// not changed.
/// </summary>
internal static class RestoreCommand
{
    private const int Failed = 1;
    private const string LockFile = "lock";

    private static readonly Option<string> Data = new("--data")
    {
        Description = "The data folder of the process that is to have the metadata store; it must not have one.",
        HelpName = "DIR",
        Required = true,
    };

    private static readonly Option<string> BackupFile = new("--file")
    {
        Description = "A file from 'ambryctl mapping backup'.",
        HelpName = "FILE",
        Required = true,
    };

    private static readonly Option<string> Keys = new("--keys")
    {
        Description = "The key ring that opens the access keys of the backup, when the data folder does not have it: "
            + "the file 'keys' of the folder that was backed up, or what 'keyRing' names.",
        HelpName = "FILE",
    };

    private static readonly Option<bool> WithoutKeys = new("--without-keys")
    {
        Description = "Restore although access keys and encrypted objects are refused until the key ring is found.",
    };

    public static Command Create()
    {
        var command = new Command(
            "restore", "Put a backup of the metadata store into a data folder that has none, while nothing runs on it.")
        {
            Data, BackupFile, Keys, WithoutKeys,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken token)
    {
        try
        {
            await Console.Out.WriteLineAsync(await RestoreAsync(parsed, token));
            return 0;
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or CorruptRecordException
            or StartupException)
        {
            await ProcessLife.PrintErrorAsync(fault.Message);
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync("ambry: stopped; nothing was restored.");
        }

        return Failed;
    }

    private static async Task<string> RestoreAsync(ParseResult parsed, CancellationToken token)
    {
        // Open the backup first: a wrong file name must not leave a new folder behind.
        using Stream source = File.OpenRead(Path.GetFullPath(parsed.GetValue(BackupFile)!));
        string data = Path.GetFullPath(parsed.GetValue(Data)!);
        string? keys = parsed.GetValue(Keys) is { } named ? Path.GetFullPath(named) : null;
        using var disk = new FileDisk(data);
        using IDisposable held = disk.TryLock(LockFile)
            ?? throw new IOException($"{data} is held by an ambry process: stop it first.");
        var ringFile = new KeyRingFile(
            disk, keys, name => keys is null ? Environment.GetEnvironmentVariable(name) : null);
        KeyRing? ring = await ringFile.ReadAsync(token);
        RestoreSummary done = await MetadataRestore.ToFolderAsync(
            disk,
            ProcessMetadata.Folder,
            source,
            new MetadataRestoreOptions
            {
                LogSegmentBytes = ProcessMetadata.SegmentBytes,
                CheckSetting = parsed.GetValue(WithoutKeys) ? null : setting => RequireKey(setting, ring),
            },
            TimeProvider.System,
            NullLoggerFactory.Instance,
            token);
        if (keys is not null && !disk.FileExists(KeyRingFile.FileName))
        {
            await disk.WriteSecretAsync(KeyRingFile.FileName, await File.ReadAllBytesAsync(keys, token), token);
        }

        return FormattableString.Invariant(
            $"{data}: {done.Items} items in {done.Shards} shards, as of {done.CreatedAt:u}. ")
            + "Let no clients in before 'ambryctl mapping verify' has ended.";
    }

    /// <summary>An access key that cannot be unsealed would later be rejected with no visible cause.</summary>
    private static void RequireKey(Setting setting, KeyRing? ring)
    {
        if (setting.Name.StartsWith(KmsKey.Prefix, StringComparison.Ordinal)
            && KmsKey.Parse(setting).MissingFrom(ring) is [var missing, ..])
        {
            throw new MetadataRestoreException(
                $"The keys of encrypted objects are sealed with key {missing}, which is not here. Give the key ring "
                + $"with {Keys.Name}, or restore with {WithoutKeys.Name}. Nothing was restored.");
        }

        if (setting.Name.StartsWith(CredentialRecord.Prefix, StringComparison.Ordinal)
            && CredentialRecord.TryParse(setting.Name, setting.Value) is { SealedSecret: { } box } record
            && ring?.TryOpen(box, record.Place) is null)
        {
            throw new MetadataRestoreException(
                $"The access keys in the backup are sealed with key {KeyRing.IdOf(box)}, which is not here. Give the "
                + $"key ring with {Keys.Name}, or restore with {WithoutKeys.Name}. Nothing was restored.");
        }
    }
}
