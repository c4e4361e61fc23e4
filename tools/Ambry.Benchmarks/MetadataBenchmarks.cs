using Ambry.Bench.MetadataStore;
using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Engine;
using BenchmarkDotNet.Attributes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Benchmarks;

/// <summary>A metadata store with 2,000 keys, all flushed to its files and read once before.</summary>
public class MetadataBenchmarks
{
    private const int Names = 2_000;
    private const int PageSize = 1_000;

    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-benchmarks-").FullName;
    private FileDisk? _disk;
    private LocalMetadataStore? _store;
    private BucketRecord? _bucket;
    private int _next;

    [GlobalSetup]
    public async Task OpenAsync()
    {
        _disk = new FileDisk(_folder);
        _store = await LocalMetadataStore.OpenAsync(
            _disk, "mapping", new MetadataOptions(), TimeProvider.System, NullLoggerFactory.Instance, default);
        _bucket = (await _store.CreateBucketAsync("bench", "bench", "us-east-1", 0, StoreSamples.Created, default))
            .Bucket;
        await Task.WhenAll(Enumerable.Range(0, Names).Select(async number => await _store.CommitObjectAsync(
            _bucket!, MetadataKeys.Of(number), MetadataKeys.Version(number), default, CancellationToken.None)));
        foreach (var shard in _store.Shards)
        {
            await ((ShardEngine)shard.State).FlushAsync(CancellationToken.None);
        }
    }

    [GlobalCleanup]
    public async Task CloseAsync()
    {
        await _store!.DisposeAsync();
        _disk!.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Benchmark]
    public async ValueTask<int> FindBucket() =>
        (await _store!.FindBucketAsync("bench", CancellationToken.None))!.Name.Length;

    [Benchmark]
    public async ValueTask<int> FindObject()
    {
        var key = MetadataKeys.Of(_next = (_next + 7) % 100);
        return (await _store!.FindObjectAsync(_bucket!, key, CancellationToken.None)).Version!.ETag.Length;
    }

    [Benchmark]
    public async ValueTask<int> ListPage()
    {
        var query = new ListQuery(MetadataKeys.Root, default, default, PageSize);
        return (await _store!.ListObjectsAsync(_bucket!, query, CancellationToken.None)).Items.Count;
    }
}
