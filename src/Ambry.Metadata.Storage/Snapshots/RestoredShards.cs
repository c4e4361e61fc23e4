using Ambry.Disks;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging;

namespace Ambry.Metadata.Storage.Snapshots;

/// <summary>The shards of a folder that a backup was read into, while they are made one mapping. One caller at a time.
/// </summary>
internal sealed class RestoredShards : IAsyncDisposable
{
    private readonly List<ShardEngine> _states = [];

    private RestoredShards(long newestIndex) => ReferenceIds = new ReferenceRepair(_states, newestIndex);

    public ReferenceRepair ReferenceIds { get; }

    /// <param name="indexes">Where each shard ends.</param>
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

    /// <summary>The shards were read at different indexes, and the log begins behind the newest: it has to be the next
    /// entry of each. Durable when it returns.</summary>
    public async ValueTask LevelAsync(CancellationToken token)
    {
        await ReferenceIds.AddCopiesAsync(token).ConfigureAwait(false);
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
