using Ambry.Disks;
using Ambry.Log;
using Ambry.Metadata.Codec;
using Ambry.Metadata.Placement;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Engine;
using Ambry.Protocol;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>Reads a backup or replicas into shard folders and reconciles them into one store. Used once.</summary>
internal sealed class RestoreRun(
    IDisk disk, string folder, MetadataRestoreOptions options, TimeProvider time, ILogger logger)
{
    private readonly SortedDictionary<int, long> _indexes = [];
    private readonly HashSet<BlobId> _garbage = [];
    private ShardImport? _import;
    private RestoredShards? _restored;
    private int _shard = -1;
    private long _index;
    private long _items;
    private long _itemsOfShard;
    private long _deletionsDropped;
    private KnownIds? _identity;
    private bool _wasRestored;

    /// <summary>Set once the source is read.</summary>
    public RestorePoint Point { get; private set; } = new([]);

    /// <exception cref="CorruptRecordException">The backup is damaged or truncated.</exception>
    /// <exception cref="MetadataRestoreException">The backup's shard count is not the required one.</exception>
    public async ValueTask<RestoreSummary> ReadAsync(Stream source, CancellationToken token)
    {
        using var reader = new BackupReader(source);
        var header = await reader.ReadHeaderAsync(token).ConfigureAwait(false);
        if (options.ShardCount is { } wanted && wanted != header.ShardCount)
        {
            throw new MetadataRestoreException(
                $"The backup has {header.ShardCount} shards and the metadata store {wanted}: keys were placed by that "
                + "number, restore it into a metadata store with as many.");
        }

        try
        {
            byte[] trailer = await ReadShardsAsync(reader, header.ShardCount, token).ConfigureAwait(false);
            await reader.CheckEndAsync(trailer, _indexes.Count, _items, token).ConfigureAwait(false);
            return await ReconcileAsync(header, [.. _indexes.Select(_ => header.CreatedAt)], token)
                .ConfigureAwait(false);
        }
        finally
        {
            await CloseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Reads the shards by number, each from a scratch copy that the caller fills.</summary>
    public async ValueTask<RestoreSummary> ReadAsync(
        int shardCount, Func<int, StagedShard, ValueTask> stage, CancellationToken token)
    {
        try
        {
            List<DateTimeOffset> times = [];
            DateTimeOffset? backedUpAt = null;
            for (int shard = 0; shard < shardCount; shard++)
            {
                await using var staged = new StagedShard(disk, $"{folder}/staged", time, logger);
                await stage(shard, staged).ConfigureAwait(false);
                await BeginImportAsync(shard, staged.State.AppliedIndex, token).ConfigureAwait(false);
                await foreach (var page in staged.ReadAsync(token).ConfigureAwait(false))
                {
                    await AppendAsync([.. page], token).ConfigureAwait(false);
                }

                await EndImportAsync(token).ConfigureAwait(false);
                times.Add(staged.CompleteUntil);
                backedUpAt = staged.IsFromBackup ? staged.CompleteUntil : backedUpAt;
            }

            var header = new BackupHeader(backedUpAt ?? times.Max(), shardCount, Name: null, StoreId: null);
            var summary = await ReconcileAsync(header, times, token).ConfigureAwait(false);

            // These replicas know of no write since their own restore, which has decided on the blobs before it.
            Point = _wasRestored ? Point with { BornAt = time.GetUtcNow() } : Point;
            return summary;
        }
        finally
        {
            await CloseAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask<RestoreSummary> ReconcileAsync(
        BackupHeader header, List<DateTimeOffset> times, CancellationToken token)
    {
        var shards = await OpenRestoredAsync(header.ShardCount, token).ConfigureAwait(false);
        if (!header.HasReferences)
        {
            await shards.ReferenceIds.MarkIncompleteAsync(token).ConfigureAwait(false);
        }

        Point = new RestorePoint(times)
        {
            BornAt = _identity?.BornAt ?? header.CreatedAt,
            Generations = _identity?.Ids ?? [],
            Garbage = _garbage,
            LastBucket = await shards.ReserveBucketIdsAsync(token).ConfigureAwait(false),
        };
        await shards.AlignAsync(header.CreatedAt, time.GetUtcNow(), token).ConfigureAwait(false);
        return new RestoreSummary(
            header.CreatedAt,
            header.Name,
            header.StoreId,
            header.ShardCount,
            _items,
            shards.ReferenceIds.Index,
            _deletionsDropped,
            shards.ReferenceIds.Added)
        {
            CompleteUntil = times.Min(),
        };
    }

    private async ValueTask CloseAsync()
    {
        await DropImportAsync().ConfigureAwait(false);
        if (_restored is { } restored)
        {
            await restored.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask<byte[]> ReadShardsAsync(BackupReader reader, int shardCount, CancellationToken token)
    {
        while (true)
        {
            var part = await reader.ReadAsync(token).ConfigureAwait(false);
            switch (part.Kind)
            {
                case BackupFrame.ShardBegin:
                    await BeginShardAsync(part.Payload, shardCount, token).ConfigureAwait(false);
                    break;
                case BackupFrame.Items when _import is not null:
                    await AppendAsync(BackupReader.DecodeItems(part.Payload), token).ConfigureAwait(false);
                    break;
                case BackupFrame.ShardEnd when _import is not null:
                    await EndShardAsync(part.Payload, token).ConfigureAwait(false);
                    break;
                case BackupFrame.ReferenceIds when _import is null:
                    await AddReferencesAsync(part.Payload, shardCount, token).ConfigureAwait(false);
                    break;
                case BackupFrame.Trailer when _import is null:
                    return part.Payload;
                default:
                    throw new CorruptRecordException("The backup has its parts in the wrong order.");
            }
        }
    }

    private async ValueTask BeginShardAsync(byte[] payload, int shardCount, CancellationToken token)
    {
        var (shard, index) = BackupReader.DecodeShard(payload);
        Require(shard < shardCount && !_indexes.ContainsKey(shard), "has a shard that it should not have");
        Require(_import is null || shard == _shard, "has its shards in each other");
        Require(_restored is null, "has a shard behind its references");
        await BeginImportAsync(shard, index, token).ConfigureAwait(false);
    }

    private async ValueTask BeginImportAsync(int shard, long index, CancellationToken token)
    {
        await DropImportAsync().ConfigureAwait(false);
        (_shard, _index, _itemsOfShard) = (shard, index, 0);
        _import = await ShardImport.BeginAsync(
            disk, RestoreFolder.ShardFolder(folder, shard), new ShardEngineOptions(), logger, token)
            .ConfigureAwait(false);
    }

    private async ValueTask AppendAsync(List<ShardItem> items, CancellationToken token)
    {
        _itemsOfShard += items.Count;
        if (_shard == 0 && options.CheckSetting + options.OnSetting is { } check)
        {
            foreach (var item in items.Where(item => item.Key.Length > 0 && item.Key.Span[0] == StateKeys.SettingTable))
            {
                check(StoredValues.Setting(StateKeys.SettingName(item.Key.Span), item.Value));
            }
        }

        foreach (var item in items.Where(item => item.Key.Span.SequenceEqual(MetadataIdentityRecord.Key)))
        {
            _identity = MetadataIdentityRecord.DecodeStored(item.Value);
            _wasRestored = _identity is null;
        }

        _garbage.UnionWith(items.Select(FindDeletion).OfType<BlobId>());
        _deletionsDropped += items.RemoveAll(item => FindDeletion(item) is not null);
        items.RemoveAll(IsClosedMark);
        items = options.OmitsObjects ? ObjectRows.Without(items) : items;
        byte[] formerPoint = StateKeys.Setting(RestorePoint.SettingName);
        items.RemoveAll(item => item.Key.Span.SequenceEqual(formerPoint));
        try
        {
            // The store lacks keys written since the backup, so it must not garbage-collect their blobs.
            var kept = _shard == 0 ? items.ConvertAll(MetadataIdentityRecord.Forget).ConvertAll(Unplace) : items;
            await _import!.AppendAsync(kept, token).ConfigureAwait(false);
        }
        catch (ArgumentException fault)
        {
            throw new CorruptRecordException($"The backup has items that no shard can have: {fault.Message}");
        }
    }

    /// <summary>The former nodes may still run the former store, so the restored one must not call them.</summary>
    private static ShardItem Unplace(ShardItem item)
    {
        const string Name = ShardPlacement.SettingName;
        return item.Key.Span is [StateKeys.SettingTable, ..] && StateKeys.SettingName(item.Key.Span) == Name
            ? item with { Value = SettingCodec.Encode(StoredValues.Setting(Name, item.Value) with { Value = default }) }
            : item;
    }

    private async ValueTask EndShardAsync(byte[] payload, CancellationToken token)
    {
        var (shard, items) = BackupReader.DecodeShard(payload);
        Require(shard == _shard && items == _itemsOfShard, "has a shard that is not whole");
        await EndImportAsync(token).ConfigureAwait(false);
    }

    private async ValueTask EndImportAsync(CancellationToken token)
    {
        await _import!.CompleteAsync(_index, token).ConfigureAwait(false);
        await DropImportAsync().ConfigureAwait(false);
        _indexes.Add(_shard, _index);
        _items += _itemsOfShard;
    }

    private async ValueTask AddReferencesAsync(byte[] payload, int shardCount, CancellationToken token)
    {
        var (shard, items) = BackupReader.DecodeReferences(payload);
        Require(shard < shardCount, "has references of a shard that it should not have");
        var restored = await OpenRestoredAsync(shardCount, token).ConfigureAwait(false);
        await restored.ReferenceIds.AddAsync(shard, options.OmitsObjects ? [] : items, token).ConfigureAwait(false);
    }

    private async ValueTask<RestoredShards> OpenRestoredAsync(int shardCount, CancellationToken token)
    {
        Require(_indexes.Count == shardCount, "lacks shards");
        return _restored ??= await RestoredShards.OpenAsync(
            disk, folder, [.. _indexes.Values], time, logger, token).ConfigureAwait(false);
    }

    /// <summary>
    /// A blob queued for deletion may have a key in a shard that was read at another moment. The blob stays; the
    /// garbage scan finds it if it is unreferenced.
    /// </summary>
    private static BlobId? FindDeletion(ShardItem item) =>
        item.Key.Length > 0 && item.Key.Span[0] == StateKeys.GarbageTable
        && GarbageCodec.TryDecode(item.Value.Span, 0, 0, out var entry) ? entry.DeleteBlob : null;

    /// <summary>
    /// Closed marks fence off late writes during a bucket deletion. A restored store has no late writes, and the
    /// deletion may have been rolled back since this shard was read. If not, the next opening finishes it.
    /// </summary>
    private static bool IsClosedMark(ShardItem item) =>
        item.Key.Length > 0 && item.Key.Span[0] == StateKeys.ClosedTable;

    /// <summary>Discards an incomplete import.</summary>
    private async ValueTask DropImportAsync()
    {
        if (_import is { } import)
        {
            _import = null;
            await import.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static void Require(bool condition, string what)
    {
        if (!condition)
        {
            throw new CorruptRecordException($"The backup {what}.");
        }
    }
}
