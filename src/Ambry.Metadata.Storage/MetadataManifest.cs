using System.Buffers.Binary;
using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Commands;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Snapshots;

namespace Ambry.Metadata.Storage;

/// <summary>
/// Stores the shard count, which is fixed when the folder is created, and the command level. One small file,
/// written under a temporary name and renamed; docs/formats.md, "Metadata: node log entry".
/// </summary>
internal static class MetadataManifest
{
    private const uint Magic = 0x4D424D41;
    private const int Bytes = 16;

    /// <summary>Added to the level, so that releases which know no deltas ask for a newer one.</summary>
    private const int DeltasFlag = 0x100;

    public const string FileName = "manifest";

    /// <summary>Reads the number of shards, or fixes it in a new folder.</summary>
    /// <exception cref="CorruptRecordException">The file is there and is not a manifest.</exception>
    public static async ValueTask<int> ReadOrCreateAsync(
        IDisk disk, string folder, int shardCount, CancellationToken token)
    {
        string path = $"{folder}/{FileName}";
        if (disk.FileExists($"{folder}/{RestoreFolder.Mark}"))
        {
            throw new IOException($"A restore into {folder} did not come to its end: begin it again.");
        }

        if (!disk.FileExists(path))
        {
            int found = CountFolders(disk, folder);
            int count = found > 0 ? found : shardCount;
            await CreateAsync(disk, folder, count, token);
            return count;
        }

        var (stored, level) = await ReadAsync(disk, path, token);
        level &= ~DeltasFlag;
        return level <= CommandLevel.Newest
            ? stored
            : throw new IOException($"The metadata store in {folder} has command level {level}: use a newer release.");
    }

    /// <summary>Like <see cref="ReadOrCreateAsync"/>, but writes nothing. Returns 0 without shards.</summary>
    public static async ValueTask<int> FindShardCountAsync(IDisk disk, string folder, CancellationToken token)
    {
        try
        {
            return disk.FileExists($"{folder}/{FileName}")
                ? await ReadOrCreateAsync(disk, folder, 0, token)
                : CountFolders(disk, folder);
        }
        catch (CorruptRecordException)
        {
            return CountFolders(disk, folder);
        }
    }

    /// <summary>Never lowers the level: a replica's state may be behind its manifest while it catches up.</summary>
    public static async ValueTask RaiseLevelAsync(IDisk disk, string folder, int level, CancellationToken token)
    {
        var stored = await ReadAsync(disk, $"{folder}/{FileName}", token);
        if (level > (stored.Level & ~DeltasFlag))
        {
            await WriteAsync(disk, folder, stored.ShardCount, level | (stored.Level & DeltasFlag), token);
        }
    }

    public static async ValueTask MarkDeltasAsync(IDisk disk, string folder, CancellationToken token)
    {
        var stored = await ReadAsync(disk, $"{folder}/{FileName}", token);
        if ((stored.Level & DeltasFlag) == 0)
        {
            await WriteAsync(disk, folder, stored.ShardCount, stored.Level | DeltasFlag, token);
        }
    }

    internal static ValueTask CreateAsync(IDisk disk, string folder, int shardCount, CancellationToken token) =>
        WriteAsync(disk, folder, shardCount, CommandLevel.First, token);

    /// <summary>
    /// Shards without a manifest have lost it. Their keys were placed by their number, not by the option. A Raft member
    /// has the members of every shard, also of one that it has no copy of.
    /// </summary>
    private static int CountFolders(IDisk disk, string folder) => Math.Max(
        disk.ListDirectories(folder).Count(name => name.StartsWith("shard-", StringComparison.Ordinal)),
        disk.ListFiles($"{folder}/raft").Count(name => !Path.HasExtension(name)));

    private static async ValueTask<(int ShardCount, int Level)> ReadAsync(
        IDisk disk, string path, CancellationToken token)
    {
        byte[] bytes = new byte[Bytes];
        using var file = disk.Open(path, create: false);
        bool isIntact = await file.ReadAsync(0, bytes, token) == Bytes
            && BinaryPrimitives.ReadUInt32LittleEndian(bytes) == Magic
            && BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(8)) == StableHash.Of(bytes.AsSpan(0, 8));
        int level = BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(4));
        int shardCount = BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(6));
        return isIntact && level >= CommandLevel.First && shardCount > 0
            ? (shardCount, level)
            : throw new CorruptRecordException(
                $"{path} is not the manifest of a metadata store. Without this file, a start writes it anew.");
    }

    private static async ValueTask WriteAsync(
        IDisk disk, string folder, int shardCount, int level, CancellationToken token)
    {
        string path = $"{folder}/{FileName}";
        byte[] bytes = new byte[Bytes];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Magic);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(4), checked((ushort)level));
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(6), checked((ushort)shardCount));
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(8), StableHash.Of(bytes.AsSpan(0, 8)));
        string draft = path + ".tmp";
        using (var file = disk.Open(draft, create: true))
        {
            file.Truncate(0);
            await file.WriteAsync(0, [bytes], token);
            // Sync before the rename, so that an existing manifest is always complete.
            await file.SyncAsync(token);
        }

        disk.Rename(draft, path);
        await disk.SyncDirectoryAsync(folder, token);
    }
}
