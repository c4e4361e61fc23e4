using System.Buffers.Binary;
using System.Globalization;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Storage.Engine;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>
/// Tracks which of a shard's on-disk states is current. The first is in the shard's folder; each replacement is in a
/// subfolder named by the small file <c>current</c>. Renaming that file into place switches states atomically. Opening
/// removes the other states. Layout: docs/formats.md, "Metadata: leaf document". One caller at a time.
/// </summary>
internal sealed class ShardGenerations(IDisk disk, string folder, ILogger logger)
{
    private const uint Magic = 0x47424D41; // "AMBG"
    private const ushort Version = 1;
    private const int Bytes = 32;
    private const string FolderPrefix = "state-";

    private readonly string _path = $"{folder}/current";

    /// <summary>0 is the folder itself.</summary>
    public uint Current { get; private set; }

    /// <summary>The snapshot that the current state was imported from; null if it was built locally.</summary>
    public InstalledSnapshot? Installed { get; private set; }

    public string CurrentFolder => FolderOf(Current);

    /// <summary>Where the next state is made.</summary>
    public string NextFolder => FolderOf(Current + 1);

    /// <summary>Finds the current state and removes the others.</summary>
    /// <exception cref="CorruptRecordException">The file that names it is damaged. Nothing is removed.</exception>
    public async ValueTask OpenAsync(CancellationToken token)
    {
        disk.CreateDirectory(folder);
        if (disk.FileExists(_path))
        {
            await ReadAsync(token).ConfigureAwait(false);
        }

        // A state is removed only after the pointer to its successor is durable.
        if (!new ShardFiles(disk, CurrentFolder, 0).Exists
            && disk.ListDirectories(folder).Select(NumberOf).Where(number => number > Current)
                .Any(number => new ShardFiles(disk, FolderOf(number), 0) is { Exists: true, IsHalfMade: false }))
        {
            throw new CorruptRecordException($"{_path} is missing or names a state that was replaced.");
        }

        await RemoveOthersAsync(token).ConfigureAwait(false);
    }

    /// <summary>
    /// Like <see cref="OpenAsync"/>, for a state that will be replaced. If the current state is unknown, the next one
    /// is numbered above all existing ones.
    /// </summary>
    public async ValueTask OpenToReplaceAsync(CancellationToken token)
    {
        try
        {
            await OpenAsync(token).ConfigureAwait(false);
        }
        catch (CorruptRecordException)
        {
            Current = disk.ListDirectories(folder).Select(NumberOf).DefaultIfEmpty().Max();
        }
    }

    /// <summary>Makes the next state current.</summary>
    /// <exception cref="IOException">The current state is unknown until the shard is reopened.</exception>
    public async ValueTask AdvanceAsync(InstalledSnapshot made, CancellationToken token)
    {
        // The directory entries of the folder and its files must be durable before the pointer to them.
        await disk.SyncDirectoryAsync(NextFolder, token).ConfigureAwait(false);
        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
        string draft = _path + ".tmp";
        using (var file = disk.Open(draft, create: true))
        {
            file.Truncate(0);
            await file.WriteAsync(0, [Encode(Current + 1, made)], token).ConfigureAwait(false);
            await file.SyncAsync(token).ConfigureAwait(false);
        }

        disk.Rename(draft, _path);
        await disk.SyncDirectoryAsync(folder, token).ConfigureAwait(false);
        Current++;
        Installed = made;
    }

    /// <summary>Removes every state but the current one. The next opening retries failed removals.</summary>
    public async ValueTask RemoveOthersAsync(CancellationToken token)
    {
        try
        {
            disk.Delete(_path + ".tmp");
            if (Current > 0)
            {
                await new ShardFiles(disk, folder, 0).RemoveFilesAsync(token).ConfigureAwait(false);
            }

            foreach (string name in disk.ListDirectories(folder))
            {
                string path = $"{folder}/{name}";
                if (name.StartsWith(FolderPrefix, StringComparison.Ordinal) && path != CurrentFolder)
                {
                    await new ShardFiles(disk, path, 0).RemoveAsync(token).ConfigureAwait(false);
                    SnapshotLog.LeftOverRemoved(logger, path);
                }
            }
        }
        catch (IOException fault)
        {
            SnapshotLog.LeftOver(logger, folder, fault);
        }
    }

    private static uint NumberOf(string name) =>
        name.StartsWith(FolderPrefix, StringComparison.Ordinal)
            && uint.TryParse(name.AsSpan(FolderPrefix.Length), CultureInfo.InvariantCulture, out uint number)
                ? number
                : 0;

    private string FolderOf(uint generation) =>
        generation == 0 ? folder : $"{folder}/{FolderPrefix}{generation:D8}";

    private async ValueTask ReadAsync(CancellationToken token)
    {
        byte[] bytes = new byte[Bytes + 1];
        using var file = disk.Open(_path, create: false);
        int read = await file.ReadAsync(0, bytes, token).ConfigureAwait(false);
        bool isSound = read == Bytes
            && BinaryPrimitives.ReadUInt32LittleEndian(bytes) == Magic
            && BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(4)) == Version
            && BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(28)) == Crc32C.Compute(bytes.AsSpan(0, 28));
        if (!isSound)
        {
            throw new CorruptRecordException($"{_path} does not name the state of a shard.");
        }

        Current = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(8));
        Installed = new InstalledSnapshot(
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(12)),
            BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(20)));
    }

    private static byte[] Encode(uint generation, InstalledSnapshot made)
    {
        byte[] bytes = new byte[Bytes];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Magic);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(4), Version);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), generation);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), made.Index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(20), made.Term);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(28), Crc32C.Compute(bytes.AsSpan(0, 28)));
        return bytes;
    }
}
