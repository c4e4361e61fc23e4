using Ambry.Metadata.Commands;
using Ambry.Metadata.State;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Takes a snapshot of a shard, here or on another member.</summary>
internal delegate ValueTask<IShardSnapshot> BackupShardOpener(int shard, CancellationToken token);

/// <summary>
/// Writes an online backup of all shards to one stream. Shards are snapshotted one after another, so they reflect
/// different moments. The system shard comes last: every bucket id in another shard has been allocated by then, so a
/// restored store never reuses it. Because the moments differ, a restore omits blob deletions and closed-bucket marks,
/// and references are read again at the end: docs/adr/0011-holders-in-backups.md. Layout: docs/formats.md, "Metadata:
/// backup".
/// </summary>
internal static class MetadataBackup
{
    /// <summary>How often one shard may restart after losing its snapshot.</summary>
    private const int RestartsMax = 5;

    private static readonly byte[] LevelKey = StateKeys.Setting(CommandLevel.SettingName);

    /// <summary>Writes a backup in the oldest format that can hold the metadata store.</summary>
    /// <exception cref="IOException">A shard cannot be read. The output is not a valid backup.</exception>
    public static async ValueTask<BackupSummary> RunAsync(
        Stream target, BackupHeader header, BackupShardOpener open, ILogger logger, CancellationToken token)
    {
        int level = await ReadAsync(open, 0, system => ReadLevelAsync(system, token), logger, token)
            .ConfigureAwait(false);
        return await WriteAsync(target, header with { Level = level }, open, logger, token)
            .ConfigureAwait(false);
    }

    /// <summary>Writes a backup in the format that the header asks for.</summary>
    /// <exception cref="IOException">A shard cannot be read. The output is not a valid backup.</exception>
    public static async ValueTask<BackupSummary> WriteAsync(
        Stream target, BackupHeader header, BackupShardOpener open, ILogger logger, CancellationToken token)
    {
        using var writer = new BackupWriter(target);
        await writer.BeginAsync(header, token).ConfigureAwait(false);
        long items = 0;
        ulong[] digests = new ulong[header.ShardCount];
        for (int i = 1; i <= header.ShardCount; i++)
        {
            int shard = i % header.ShardCount;
            (long written, digests[shard]) = await ReadAsync(
                open, shard, moment => WriteShardAsync(writer, header, shard, moment, token), logger, token)
                .ConfigureAwait(false);
            items += written;
            if (target is IBackupParts parts)
            {
                await parts.EndPartAsync().ConfigureAwait(false);
            }
        }

        // The system shard was read last, so its sets already include the references from the other shards.
        for (int i = 1; i < header.ShardCount; i++)
        {
            int shard = i;
            await ReadAsync(open, shard, moment => WriteReferencesAsync(writer, shard, moment, token), logger, token)
                .ConfigureAwait(false);
        }

        await writer.EndAsync(header.ShardCount, items, token).ConfigureAwait(false);
        SnapshotLog.BackedUp(logger, header.ShardCount, items, writer.BytesWritten);
        return new BackupSummary(header.ShardCount, items, writer.BytesWritten) { ShardDigests = digests };
    }

    /// <inheritdoc cref="IMetadataBackup.DigestAsync"/>
    public static ValueTask<ulong> DigestAsync(
        int shard, BackupShardOpener open, ILogger logger, CancellationToken token) =>
        ReadAsync(open, shard, moment => DigestAsync(moment, token), logger, token);

    private static async ValueTask<ulong> DigestAsync(IShardSnapshot snapshot, CancellationToken token)
    {
        using var digest = new ShardDigest();
        ReadOnlyMemory<byte> after = default;
        while (await snapshot.ReadAsync(after, BackupFormat.PageBytes, token).ConfigureAwait(false)
            is { Count: > 0 } page)
        {
            digest.Add(page);
            after = page[^1].Key;
        }

        return digest.Finish();
    }

    private static async ValueTask<int> ReadLevelAsync(IShardSnapshot system, CancellationToken token)
    {
        // No key lies between this one and the level's, because UTF-8 has no byte 0xFF.
        byte[] before = [.. LevelKey[..^1], (byte)(LevelKey[^1] - 1), 0xFF];
        return LevelIn(await system.ReadAsync(before, BackupFormat.PageBytes, token).ConfigureAwait(false));
    }

    private static int LevelIn(IReadOnlyList<ShardItem> page) => page
        .Where(item => item.Key.Span.SequenceEqual(LevelKey))
        .Select(item => CommandLevel.OfStored(item.Value))
        .FirstOrDefault(CommandLevel.First);

    /// <summary>Takes and reads a snapshot; restarts if the snapshot is lost.</summary>
    private static async ValueTask<T> ReadAsync<T>(
        BackupShardOpener open,
        int shard,
        Func<IShardSnapshot, ValueTask<T>> read,
        ILogger logger,
        CancellationToken token)
    {
        for (int restarts = 0; ; restarts++)
        {
            try
            {
                await using var snapshot = await open(shard, token).ConfigureAwait(false);
                return await read(snapshot).ConfigureAwait(false);
            }
            catch (Exception lost) when (IsLost(lost) && restarts < RestartsMax)
            {
                SnapshotLog.BackupShardAgain(logger, shard, lost);
            }
            catch (ObjectDisposedException closed)
            {
                throw new IOException($"Shard {shard} was closed while it was backed up.", closed);
            }
        }
    }

    /// <summary>A member went away, or the state was replaced by another member's.</summary>
    private static bool IsLost(Exception fault) => fault is SnapshotLostException or ObjectDisposedException;

    private static async ValueTask<(long Items, ulong Digest)> WriteShardAsync(
        BackupWriter writer, BackupHeader header, int shard, IShardSnapshot snapshot, CancellationToken token)
    {
        await writer.BeginShardAsync(shard, snapshot.Index, token).ConfigureAwait(false);
        using var digest = new ShardDigest();
        long items = 0;
        ReadOnlyMemory<byte> after = default;
        while (await snapshot.ReadAsync(after, BackupFormat.PageBytes, token).ConfigureAwait(false)
            is { Count: > 0 } page)
        {
            if (shard == 0 && LevelIn(page) > header.Level)
            {
                throw new IOException("The command level rose during the backup. Run the backup again.");
            }

            await writer.ItemsAsync(page, token).ConfigureAwait(false);
            digest.Add(page);
            items += page.Count;
            after = page[^1].Key;
        }

        await writer.EndShardAsync(shard, items, token).ConfigureAwait(false);
        return (items, digest.Finish());
    }

    /// <summary>Writes owning keys before references, so the partial output of a lost snapshot is harmless.</summary>
    private static async ValueTask<long> WriteReferencesAsync(
        BackupWriter writer, int shard, IShardSnapshot snapshot, CancellationToken token)
    {
        long items = 0;
        foreach (byte table in ReferenceRepair.Tables)
        {
            ReadOnlyMemory<byte> after = StateKeys.Table(table);
            bool isMore = true;
            while (isMore)
            {
                var page = await snapshot.ReadAsync(after, BackupFormat.PageBytes, token).ConfigureAwait(false);
                List<ShardItem> wanted = [.. page.TakeWhile(item => item.Key.Span[0] == table)];
                isMore = page.Count > 0 && wanted.Count == page.Count;
                if (wanted.Count > 0)
                {
                    await writer.ReferencesAsync(shard, wanted, token).ConfigureAwait(false);
                    after = wanted[^1].Key;
                    items += wanted.Count;
                }
            }
        }

        return items;
    }
}
