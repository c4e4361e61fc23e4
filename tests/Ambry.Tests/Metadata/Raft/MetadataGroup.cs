using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>Three members that the tests of a class use one after the other, because to elect leaders takes seconds:
/// each test finds the mapping empty.</summary>
public sealed class MetadataGroup : IAsyncLifetime
{
    private static readonly VersionListQuery AllVersions = new(default, default, default, null, 1000);
    private static readonly UploadListQuery AllUploads = new(default, default, default, null, 1000);

    private MetadataCluster? _cluster;
    private ClusterMetadataStore? _store;
    private int _seed = 100;

    private static CancellationToken None => CancellationToken.None;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_store is not null)
        {
            await _store.DisposeAsync();
        }

        if (_cluster is not null)
        {
            await _cluster.DisposeAsync();
        }
    }

    /// <summary>The members' log since the last call.</summary>
    internal string TakeLog() => _cluster?.Log.Take() ?? "";

    /// <summary>For the ids of one test.</summary>
    internal int NextSeed() => _seed++;

    internal async ValueTask<IMetadataStore> UseAsync(MetadataOptions options)
    {
        if (_store is null)
        {
            _cluster = new MetadataCluster(print: _ => { }) { Options = options };
            await _cluster.OpenAllAsync(3);
            _store = await _cluster.ClientAsync(MetadataCluster.Name(1));
        }

        return _store;
    }

    /// <summary>Takes away what a test left, through the store.</summary>
    internal async ValueTask ClearAsync()
    {
        foreach (var bucket in await _store!.ListBucketsAsync(None))
        {
            await ClearAsync(bucket);
            (await _store.DeleteBucketAsync(bucket, None)).ShouldBe(MetadataError.None);
        }

        foreach (var setting in await _store.Settings.ListAsync("", None))
        {
            (await _store.Settings.DeleteAsync(setting.Name, null, None)).Error.ShouldBe(MetadataError.None);
        }

        for (int shard = 0; shard < _store.ShardCount; shard++)
        {
            var items = await _store.ReadGarbageQueueAsync(shard, 0, 10_000, None);
            (await _store.AcknowledgeGarbageAsync(shard, [.. items.Select(item => item.Sequence)], None))
                .ShouldBe(MetadataError.None);
        }
    }

    private async ValueTask ClearAsync(BucketRecord bucket)
    {
        while (await _store!.ListVersionsAsync(bucket, AllVersions, None) is { Items.Count: > 0 } page)
        {
            await Task.WhenAll(page.Items.Select(item => _store.DeleteVersionAsync(
                bucket, new ObjectKey(item.Key), VersionRef.Of(item.Version!), default, None).AsTask()));
        }

        while (await _store.ListUploadsAsync(bucket, AllUploads, None) is { Items.Count: > 0 } page)
        {
            await Task.WhenAll(page.Items.Select(item => _store.AbortUploadAsync(
                bucket, item.Upload!.Key, item.Upload.Id, None).AsTask()));
        }
    }
}
