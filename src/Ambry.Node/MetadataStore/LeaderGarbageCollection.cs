using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Router;
using Microsoft.Extensions.Logging;

namespace Ambry.Node.MetadataStore;

/// <summary>
/// Deletes the blobs of deleted objects in a process that leads metadata shards and serves no S3. One caller at a time.
/// </summary>
internal sealed class LeaderGarbageCollection(NodeContext node, ProcessMetadata metadataStore, IBlobRouter router)
{
    private volatile GarbageCollector? _garbageCollector;

    /// <summary>Thread safe.</summary>
    public long Backlog => _garbageCollector?.QueueLengths.Sum() ?? 0;

    /// <summary>Waits until the metadata store is available.</summary>
    public async ValueTask<int> RunOnceAsync(CancellationToken token)
    {
        _garbageCollector ??= Create(await metadataStore.StoreAsync(token));
        return await _garbageCollector.FollowReleasesAsync(token);
    }

    private GarbageCollector Create(IMetadataStore store) => new(
        store,
        router,
        node.Logs.CreateLogger<GarbageCollector>(),
        node.Time,
        node.Options.Maintenance.CollectionRate,
        new ObjectsMetrics(node.Meters!),
        metadataStore.Leads);
}
