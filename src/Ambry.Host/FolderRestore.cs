using Ambry.Configuration;
using Ambry.Disks;
using Ambry.Host.Dev;
using Ambry.Host.Encryption;
using Ambry.Identity.Accounts;
using Ambry.Identity.Kms;
using Ambry.Identity.Secrets;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Node;
using Ambry.Node.Cluster;
using Ambry.Node.Credentials;
using Ambry.Node.DiskSets;
using Ambry.Node.Fences;
using Ambry.Node.Restore;

namespace Ambry.Host;

/// <summary>The work of `ambry restore` on the folders of a stopped process. Used once.</summary>
/// <param name="print">Prints a line of progress or a warning.</param>
internal sealed class FolderRestore(
    ServerOptions options, Machine machine, RestoreSources sources, Func<string, Task> print)
{
    public const string FileFlag = "--file";
    public const string KeysFlag = "--keys";
    public const string WithoutKeysFlag = "--without-keys";

    private const int KeysBytesMax = 1 << 20;

    private readonly bool _isEmpty = options.Plan == NodePlan.OneDisk
        && !machine.Files.IsFile(Path.Join(options.DataFolder, DevLayout.FileName))
        && !machine.Files.IsFile(Path.Join(options.DataFolder, FenceCopies.FileName));

    /// <summary>The full path of a key ring that the folders lack; null for none.</summary>
    public string? Keys { get; init; }

    /// <summary>Whether a secret that the ring cannot open refuses the restore.</summary>
    public bool NeedsKeys { get; init; } = true;

    /// <inheritdoc cref="MetadataRestoreOptions.OmitsObjects"/>
    public bool OmitsObjects { get; init; }

    /// <summary>Whether a new folder will be started together with others.</summary>
    public bool GrowsIntoSet { get; init; }

    /// <summary>Returns the lines that describe the backups on the data disks.</summary>
    public async Task<string> ListAsync(CancellationToken token)
    {
        await using var blobs = new OfflineBlobs(options, machine);
        await LockAsync(blobs);
        await blobs.OpenAsync(token);
        return await new StoredBackupRestore(blobs, line => print($"warning: {line}")).ListAsync(token);
    }

    /// <summary>Returns the lines of the result.</summary>
    /// <inheritdoc cref="StoreRestore.RunAsync" path="/exception"/>
    public async Task<string> RunAsync(CancellationToken token)
    {
        await using var blobs = new OfflineBlobs(options, machine);
        await LockAsync(blobs);
        string data = blobs.Local.Set is { } set ? SetRestore.TargetOf(set.Plan).Facts.Folder : options.DataFolder;
        using IFolderDisk disk = machine.Open(data);
        KeyRing? ring = await ReadRingAsync(options, blobs.Local.Secrets, Keys, token);
        RestoreSummary done = await new StoreRestore(blobs, disk, sources, print)
        {
            BlobFault = _isEmpty ? $"{data} holds no content." : null,
            IsEmpty = _isEmpty,
            OmitsObjects = OmitsObjects,
            CheckSetting = NeedsKeys ? setting => RequireKey(setting, ring) : null,
        }.RunAsync(token);
        if (Keys is not null)
        {
            await KeyRingFile.AddAsync(blobs.Local.Secrets, machine.Files.Read(Keys, KeysBytesMax), token);
        }

        if (_isEmpty && (OmitsObjects || GrowsIntoSet))
        {
            // Without its map, a start with several folders would take it for the remains of a disk.
            DevFolder.Prepare(disk, options);
            await DevLayout.LoadAsync(disk, token);
        }

        IEnumerable<string> lines = blobs.Local.Set is null ? [] : await SetRestore.CommitAsync(blobs.Local, token);
        return string.Join('\n', lines.Append($"{data}: {Describe(done)}"));
    }

    private async Task LockAsync(OfflineBlobs blobs)
    {
        string data = options.DataFolder;
        if (sources.File is null && _isEmpty)
        {
            throw new IOException(
                $"{data} holds no store, and so no backups. Name the data folder, or a backup with {FileFlag}.");
        }

        await blobs.LockAsync();
        if (blobs.Local.Folder?.FileExists(DiskLabel.FileName) == true)
        {
            throw new IOException($"{data} is one disk of a set: name all its folders.");
        }
    }

    private string Describe(RestoreSummary done) => OmitsObjects
        ? FormattableString.Invariant($"the users, buckets and settings as of {done.CompleteUntil:u}, and no objects. ")
            + "Start the server with all its folders, and upload the objects again."
        : FormattableString.Invariant($"{done.Items} items in {done.Shards} shards, as of {done.CreatedAt:u}. ")
            + (_isEmpty ? "The folder has no content, so no restored object can be read yet. " : "")
            + "Let no clients in before 'ambryctl mapping verify' has ended.";

    private static async Task<KeyRing?> ReadRingAsync(
        ServerOptions options, ISecretFolder disk, string? keys, CancellationToken token)
    {
        Func<string, string?> environment = keys is null
            ? await KeyRingCommand.ExtendEnvironmentAsync(options.Encryption.RingCommand, options.Variables, token)
            : _ => null;
        return await new KeyRingFile(disk, keys ?? options.KeyRing, environment).ReadAsync(token);
    }

    /// <summary>An access key that cannot be unsealed would later be rejected with no visible cause.</summary>
    private static void RequireKey(Setting setting, KeyRing? ring)
    {
        if (setting.Name.StartsWith(KmsKey.Prefix, StringComparison.Ordinal)
            && KmsKey.Parse(setting).MissingFrom(ring) is [var missing, ..])
        {
            throw new MetadataRestoreException(
                $"The keys of encrypted objects are sealed with key {missing}, which is not here. Give the key ring "
                + $"with {KeysFlag}, or restore with {WithoutKeysFlag}. Nothing was restored.");
        }

        if (setting.Name.StartsWith(CredentialRecord.Prefix, StringComparison.Ordinal)
            && CredentialRecord.TryParse(setting.Name, setting.Value) is { SealedSecret: { } box } record
            && ring?.TryOpen(box, record.Place) is null)
        {
            throw new MetadataRestoreException(
                $"The access keys in the backup are sealed with key {KeyRing.IdOf(box)}, which is not here. Give the "
                + $"key ring with {KeysFlag}, or restore with {WithoutKeysFlag}. Nothing was restored.");
        }
    }
}
