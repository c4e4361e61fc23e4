using System.Text;
using Ambry.ClusterMap;
using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Objects.Losses;
using Ambry.Protocol;
using Ambry.Router;
using Ambry.Server;
using Ambry.Store;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ambry.Bench.MetadataStore;

/// <summary>A storage node and a metadata store in this process, with a blob of 100 bytes for each key.</summary>
internal sealed class CheckedStore : IReplicaSurvey, IAsyncDisposable
{
    private const int Partitions = 8;
    private const long ReplicaBytes = 4L << 30;
    private const int Writers = 512;
    private const string Bucket = "keys";

    private static readonly DataNodeId Node = new("localhost", 6667);
    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly RandomIdSource Ids = new();
    private static readonly LiveClusterMap Map = new(new ClusterView(CreateLayout(), new DataCenterId(1)));

    private readonly FileDisk _folder;
    private readonly StorageNode _storage;
    private readonly LocalMetadataStore _metadata;
    private readonly InProcessPeerClient _peers;
    private readonly BlobRouter _router;

    private CheckedStore(FileDisk folder, StorageNode storage, LocalMetadataStore metadata)
    {
        (_folder, _storage, _metadata, _peers) = (folder, storage, metadata, new InProcessPeerClient([storage]));
        _router = new BlobRouter(Map, _peers, new RouterOptions(), Ids, Time, NullLogger<BlobRouter>.Instance);
    }

    public IReadOnlySet<BlobId> Damaged { get; } = new HashSet<BlobId>();

    /// <param name="disk">The subfolder with the content.</param>
    public static async Task<CheckedStore> OpenAsync(string folder, string disk, CancellationToken token)
    {
        var setup = new StorageNodeSetup(Map.Current, Node, new StorageNodeOptions(), Ids, Time, NullLogger.Instance)
        {
            // A node without it does not list its records.
            Replication = new InProcessPeerClient(_ => null),
        };
        var storage = await StorageNode.OpenAsync(setup, _ => new FileDisk($"{folder}/{disk}"), token);
        var home = new FileDisk(folder);
        return new(home, storage, await LocalMetadataStore.OpenAsync(
            home, "mapping", new MetadataOptions(), Time, NullLoggerFactory.Instance, token));
    }

    public async Task FillAsync(int from, int to, CancellationToken token)
    {
        var created = await _metadata.CreateBucketAsync(Bucket, "owner", "here", 0, Time.GetUtcNow(), token);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = Writers, CancellationToken = token };
        for (int block = from; block < to; block += 50_000)
        {
            int end = Math.Min(to, block + 50_000);
            await Parallel.ForAsync(block, end, parallel, (number, stop) => PutAsync(created.Bucket!, number, stop));
            await _storage.IndexFlush.RunOnceAsync(token);
        }
    }

    public async Task<LossReport> CheckAsync(CancellationToken token)
    {
        var services = new KeyCheckServices(_metadata, _router, this, Ids, Time, NullLoggerFactory.Instance)
        {
            IsPaced = false,
        };
        var worker = new KeyCheckWorker(services);
        await services.Ledger.RequestAsync("in a benchmark", isUrgent: true, token);
        await worker.ReadAsync(token);
        await worker.RunOnceAsync(token);
        return worker.Latest!;
    }

    public BlobCensus CreateCensus() => new(Map, _peers, Time);

    public async Task<ContentState[]> JudgeAsync(IReadOnlyList<BlobId> blobs, CancellationToken token) =>
        Array.ConvertAll(await _storage.Audit.FindCopiesAsync(blobs, token), copy => copy.State switch
        {
            CopyState.Present => ContentState.Readable,
            CopyState.Unknown => ContentState.Unknown,
            _ => ContentState.Lost,
        });

    public async ValueTask DisposeAsync()
    {
        await _metadata.DisposeAsync();
        await _storage.DisposeAsync();
        _folder.Dispose();
    }

    private static ClusterLayout CreateLayout()
    {
        var disk = new DiskLayout("disk0", Partitions * ReplicaBytes, HardwareState.Available);
        var node = new DataNodeLayout(Node.Host, Node.Port, "rack", HardwareState.Available, [disk]);
        var partitions = Enumerable.Range(0, Partitions).Select(number => new PartitionEntry(
            (uint)number, "default", PartitionState.ReadWrite, ReplicaBytes, [new(Node.Host, Node.Port, "disk0")]));
        return new ClusterLayout(
            new HardwareLayout("bench", 1, [new DatacenterLayout("local", 1, [node])]),
            new PartitionLayout("bench", 1, [.. partitions]));
    }

    private async ValueTask PutAsync(BucketRecord bucket, int number, CancellationToken token)
    {
        using var content = new MemoryStream(new byte[100]);
        PutBlobResult put = await _router.PutAsync(new PutBlobOptions(1, 1, default, content.Length), content, token);
        var version = new ObjectVersion
        {
            ReferenceId = Ids.NextId(),
            Blob = new BlobReference(put.Id),
            SizeBytes = put.SizeBytes,
            ETag = put.Id.Uuid.ToString("N"),
            LastModified = Time.GetUtcNow(),
            Owner = bucket.Owner,
        };
        var key = new ObjectKey(Encoding.UTF8.GetBytes(FormattableString.Invariant($"photos/{number:D9}.jpg")));
        if (put.Error != RouterError.None
            || (await _metadata.CommitObjectAsync(bucket, key, version, default, token)).Error != MetadataError.None)
        {
            throw new IOException($"The key {key} was not stored ({put.Error}).");
        }
    }
}
