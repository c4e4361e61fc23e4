using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Dev;
using Ambry.Integration.Tests.Losses;
using Ambry.Integration.Tests.Support;
using Ambry.Metadata;
using Ambry.Node.Cluster;
using Ambry.Node.Restore;

namespace Ambry.Integration.Tests.DiskSets;

/// <summary>A set of four loses two of its three metadata replicas, some writes after its last backup.</summary>
public sealed class SetRestoreTests : IAsyncLifetime
{
    private const string Bucket = "objects";

    private readonly string _root = Directory.CreateTempSubdirectory("ambry-restore-").FullName;
    private readonly TestNode _server;
    private readonly Dictionary<string, string> _objects = [];

    public SetRestoreTests()
    {
        ServerOptions single = DevDefaults.For(Folder(1));
        _server = new TestNode(single with
        {
            DiskSet = new DiskSetOptions([.. Enumerable.Range(1, 4).Select(Folder)], Parity: null),
            S3 = single.S3! with { Listen = new ListenAddress("127.0.0.1", 0) },
            SegmentBytes = DevLayout.SegmentBytesMin,
            MetadataStore = single.MetadataStore with { Shards = 2 },
        });
    }

    private ShardedMetadataStore Store => _server.Node.MetadataStore.Store!;

    public Task InitializeAsync() => _server.StartAsync();

    public async Task DisposeAsync()
    {
        await _server.StopAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Theory]
    [InlineData("survivor")]
    [InlineData("--replica")]
    [InlineData("backup")]
    [InlineData("--backup-only")]
    public async Task Later_objects_return_unless_only_the_backup_is_wanted(string source)
    {
        Dictionary<string, string> backedUp = await FillAsync();
        (await RestoreAsync()).ShouldBe(1, "the majority is intact");
        foreach (string folder in (string[])[Folder(1), Folder(2)])
        {
            Directory.Delete(folder, recursive: true);
            Directory.CreateDirectory(folder);
        }

        if (source is "backup" or "--replica")
        {
            Directory.Move($"{Folder(3)}/mapping", Folder(9));
        }

        Directory.CreateDirectory($"{Folder(3)}/{SetRestore.Staging}/left/over");
        (await RestoreAsync(source == "--replica" ? [source, Folder(9)] : source == "--backup-only" ? [source] : []))
            .ShouldBe(0);
        (await RestoreAsync()).ShouldBe(1, "the store is restored already");

        await _server.StartAsync();
        await ShouldHaveAsync(source == "--backup-only" ? backedUp : _objects);
        (await Store.Quotas.ReadAsync(default))!.Buckets.Single().Quota.Objects
            .ShouldBe(source is "survivor" or "--replica" ? 200 : 70);
    }

    private string Folder(int number) => $"{_root}/d{number}";

    private Task<int> RestoreAsync(params string[] words) =>
        CommandLine.Parse(["restore", "--data", _root + "/d{1...4}", .. words]).Item1.InvokeAsync();

    /// <summary>Stops the server with all replicas in sync, and returns the objects of the backup.</summary>
    private async Task<Dictionary<string, string>> FillAsync()
    {
        using AmazonS3Client s3 = _server.Connect();
        await s3.PutBucketAsync(Bucket);
        BucketRecord bucket = (await Store.FindBucketAsync(Bucket, default))!;
        await PutAsync(s3, 0, 70);
        await Store.Quotas.SetAsync(bucket, new Quota(Objects: 70), default);
        await _server.Node.Maintenance!.Backups!.TakeAsync(default);
        Dictionary<string, string> backedUp = new(_objects);
        await Store.Quotas.SetAsync(bucket, new Quota(Objects: 200), default);
        await PutAsync(s3, 50, 60);
        await Poll.UntilAsync(IsInSyncAsync, TestNode.Limit, "the replicas stay behind");
        await _server.StopAsync();
        return backedUp;
    }

    private async Task<bool> IsInSyncAsync() =>
        _server.Node.StorageNodes.SelectMany(node => node.Replication!.Lags).All(lag => lag.LagBytes == 0)
        && (await ((IMetadataAdmin)Store).StatusAsync(default)).Nodes.SelectMany(node => node.Shards)
            .Where(shard => shard.IsReady).CountBy(shard => (shard.Shard, shard.LastIndex))
            .ToList() is [{ Value: 3 }, { Value: 3 }];

    /// <summary>Some objects are encrypted, and some are large enough to be coded.</summary>
    private async Task PutAsync(AmazonS3Client s3, int first, int count)
    {
        foreach (int number in Enumerable.Range(first, count))
        {
            string key = $"key{number}";
            await s3.PutObjectAsync(new PutObjectRequest
            {
                BucketName = Bucket,
                Key = key,
                ContentBody = _objects[key] = $"{first} {number}".PadRight(number % 15 == 0 ? 1 << 19 : 0),
                ServerSideEncryptionMethod = number % 2 == 0 ? ServerSideEncryptionMethod.AES256 : null,
            });
        }
    }

    private async Task ShouldHaveAsync(Dictionary<string, string> objects)
    {
        using AmazonS3Client s3 = _server.Connect();
        (await s3.ListObjectsAsync(Bucket)).S3Objects.Select(one => one.Key).ShouldBe(objects.Keys, ignoreOrder: true);
        foreach ((string key, string content) in objects)
        {
            using GetObjectResponse response = await s3.GetObjectAsync(Bucket, key);
            using var reader = new StreamReader(response.ResponseStream);
            (await reader.ReadToEndAsync() == content).ShouldBeTrue(key);
        }
    }
}
