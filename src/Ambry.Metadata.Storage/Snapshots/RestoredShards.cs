using Ambry.Disks;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>The restored shards while they are reconciled into one store. One caller at a time.</summary>
internal sealed class RestoredShards : IAsyncDisposable
{
    private readonly List<ShardEngine> _states = [];

    private RestoredShards(long newestIndex) => ReferenceIds = new ReferenceRepair(_states, newestIndex);

    public ReferenceRepair ReferenceIds { get; }

    /// <param name="indexes">The last index of each shard.</param>
    public static async ValueTask<RestoredShards> OpenAsync(
        IDisk disk,
        string folder,
        IReadOnlyList<long> indexes,
        TimeProvider time,
        ILogger logger,
        CancellationToken token)
    {
        var options = ShardEngineOptions.For(indexes.Count, new MetadataOptions());
        var shards = new RestoredShards(indexes.Max());
        try
        {
            for (int shard = 0; shard < indexes.Count; shard++)
            {
                var log = new ReplayLog(indexes[shard] + 1, static _ => ValueTask.CompletedTask);
                shards._states.Add(await ShardEngine.OpenAsync(
                    disk, RestoreFolder.ShardFolder(folder, shard), options, log, time, logger, token)
                    .ConfigureAwait(false));
            }

            return shards;
        }
        catch
        {
            await shards.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// A replica's system shard may lack a bucket whose keys another shard has. The next bucket must not inherit them.
    /// </summary>
    /// <returns>The last id that the system shard had assigned.</returns>
    public async ValueTask<BucketId> ReserveBucketIdsAsync(CancellationToken token)
    {
        var context = await ReferenceRepair.BeginAsync(_states[0], token).ConfigureAwait(false);
        var stored = await context.Writes.GetAsync(StateKeys.NextBucket, token).ConfigureAwait(false);
        uint assigned = stored is { } counter ? (uint)StoredValues.Counter(counter) : 0;
        uint last = assigned;
        foreach (var state in _states)
        {
            foreach (byte table in (byte[])[StateKeys.ObjectTable, StateKeys.UploadTable, StateKeys.TrashTable])
            {
                byte[] end = StateKeys.Table((byte)(table + 1));
                while (await state.ScanAsync(StateKeys.BucketPrefix(table, new(last + 1)), end, 1, token)
                    .ConfigureAwait(false) is [_])
                {
                    last = (uint)await context.NextAsync(StateKeys.NextBucket, token).ConfigureAwait(false);
                }
            }
        }

        await ReferenceIds.ApplyAsync(_states[0], context, token).ConfigureAwait(false);
        return new BucketId(assigned);
    }

    /// <summary>
    /// Advances all shards to the newest index, because the log starts after it and must continue each shard without a
    /// gap. Durable on return.
    /// </summary>
    public async ValueTask AlignAsync(DateTimeOffset backedUpAt, DateTimeOffset now, CancellationToken token)
    {
        await ReferenceIds.AddCopiesAsync(token).ConfigureAwait(false);
        await QuotaRepair.RunAsync(_states, ReferenceIds, token).ConfigureAwait(false);
        await FeedRepair.RunAsync(_states, ReferenceIds, now, token).ConfigureAwait(false);
        await SiteRepair.RunAsync(_states, ReferenceIds, backedUpAt, now, token).ConfigureAwait(false);
        foreach (var state in _states)
        {
            state.Apply(ReferenceIds.Index, []);
            await state.FlushAsync(token).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var state in _states)
        {
            await state.DisposeAsync().ConfigureAwait(false);
        }
    }
}
