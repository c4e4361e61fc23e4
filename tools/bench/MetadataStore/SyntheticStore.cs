using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Engine;
using Ambry.Metadata.Storage.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Bench.MetadataStore;

/// <summary>Adds many keys to a closed metadata store, by importing each shard anew in key order.</summary>
internal static class SyntheticStore
{
    private const int BatchItems = 2000;

    /// <param name="keys">In byte order, after all object keys that the store has.</param>
    public static async Task AddAsync(
        string folder, BucketRecord bucket, IEnumerable<ObjectKey> keys, ObjectVersion version, CancellationToken token)
    {
        using var disk = new FileDisk(Path.Combine(folder, SingleMember.Folder));
        var shards = new List<Target>();
        while ($"shard-{shards.Count:D4}" is var name && disk.FileExists($"{name}/shard.db"))
        {
            shards.Add(await BeginAsync(disk, name, token));
        }

        byte[] value = VersionCodec.Encode(version);
        foreach (var key in keys)
        {
            var (import, batch, _, _) = shards[SlotMap.ShardOf(bucket, key, shards.Count)];
            batch.Add(new ShardItem(StateKeys.Object(bucket.Id, key), value));
            if (batch.Count >= BatchItems)
            {
                await import.AppendAsync(batch, token);
                batch.Clear();
            }
        }

        foreach (var (import, batch, rest, index) in shards)
        {
            await import.AppendAsync([.. batch, .. rest], token);
            await import.CompleteAsync(index, token);
        }
    }

    private static async Task<Target> BeginAsync(FileDisk disk, string name, CancellationToken token)
    {
        var (options, logger) = (new ShardEngineOptions(), NullLogger.Instance);
        var log = new ReplayLog(1, _ => ValueTask.CompletedTask);
        var old = await ShardEngine.OpenAsync(disk, name, options, log, TimeProvider.System, logger, token);
        byte[] border = StateKeys.Table(StateKeys.ObjectTable + 1);
        var before = await old.ScanAsync(default, border, int.MaxValue, token);
        var after = await old.ScanAsync(border, default, int.MaxValue, token);
        await old.CloseAsync();
        await new ShardFiles(disk, name, 0).DropAsync(token);
        var import = await ShardImport.BeginAsync(disk, name, options, logger, token);
        return new Target(import, [.. before], after, old.FlushedIndex);
    }

    private sealed record Target(ShardImport Import, List<ShardItem> Batch, IReadOnlyList<ShardItem> Rest, long Index);
}
