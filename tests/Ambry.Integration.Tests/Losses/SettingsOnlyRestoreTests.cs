using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Configuration;
using Ambry.Host;
using Ambry.Host.Dev;
using Ambry.Metadata;
using Ambry.Node.Cluster;

namespace Ambry.Integration.Tests.Losses;

/// <summary>A machine is lost. Its key ring, a metadata backup and a copy of its objects are left.</summary>
public sealed class SettingsOnlyRestoreTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("ambry-settings-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData(3, 1, false)]
    [InlineData(1, 3, false)]
    [InlineData(1, 1, true)]
    [InlineData(1, 3, true)]
    public async Task Keys_without_content_are_refused_and_the_settings_alone_let_a_copy_refill_the_store(
        int formerDisks, int newDisks, bool wasStarted)
    {
        var data = new StoredData();
        await BackUpAsync(data, formerDisks);
        await using TestNode server = Create("new", newDisks);
        if (wasStarted)
        {
            await server.StartAsync();
            await server.StopAsync();
            foreach (string folder in Directory.GetDirectories(_root, "new?"))
            {
                Directory.Delete($"{folder}/mapping", recursive: true);
            }
        }

        (await RestoreAsync(newDisks)).ShouldBe(1);
        (await RestoreAsync(newDisks, "--settings-only")).ShouldBe(0);
        await server.StartAsync();

        using AmazonS3Client s3 = server.Connect();
        (await s3.ListVersionsAsync(StoredData.Bucket)).Versions.ShouldBeNull();
        (await s3.ListMultipartUploadsAsync(StoredData.Bucket)).MultipartUploads.ShouldBeNull();
        (await s3.GetBucketVersioningAsync(StoredData.Bucket)).VersioningConfig.Status.ShouldBe(VersionStatus.Enabled);
        await data.PutAsync(server, "plain-0", 1000);
        await data.PutAsync(server, "encrypted-1", 1000, ServerSideEncryptionMethod.AES256);
        await data.ShouldReadBackAsync(server);
        UsageLine usage = (await server.Node.MetadataStore.Store!.Quotas.ReadAsync(default))!.Buckets.Single();
        (usage.Quota.Objects, usage.Used.Objects).ShouldBe((4, 2));
    }

    private async Task BackUpAsync(StoredData data, int disks)
    {
        await using TestNode former = Create("former", disks);
        await former.StartAsync();
        await data.AddAsync(former);
        using AmazonS3Client s3 = former.Connect();
        await s3.PutBucketVersioningAsync(new PutBucketVersioningRequest
        {
            BucketName = StoredData.Bucket,
            VersioningConfig = new() { Status = VersionStatus.Enabled },
        });
        await s3.CopyObjectAsync(StoredData.Bucket, "plain-0", StoredData.Bucket, "copy");
        await s3.InitiateMultipartUploadAsync(StoredData.Bucket, "open");
        ShardedMetadataStore store = former.Node.MetadataStore.Store!;
        BucketRecord bucket = (await store.FindBucketAsync(StoredData.Bucket, default))!;
        await store.Quotas.SetAsync(bucket, new Quota(Objects: 4), default);
        await using FileStream file = File.Create($"{_root}/backup");
        await ((IMetadataBackup)store).BackupAsync(file, name: null, default);
    }

    private Task<int> RestoreAsync(int disks, params string[] words) => CommandLine.Parse(
    [
        "restore", "--data", disks == 1 ? $"{_root}/new1" : $"{_root}/new{{1...{disks}}}", "--file", $"{_root}/backup",
        "--keys", $"{_root}/former1/keys", .. words,
    ]).Item1.InvokeAsync();

    private TestNode Create(string name, int disks)
    {
        string[] folders = [.. Enumerable.Range(1, disks).Select(number => $"{_root}/{name}{number}")];
        Array.ForEach(folders, folder => Directory.CreateDirectory(folder));
        ServerOptions single = DevDefaults.For(folders[0]);
        return new TestNode(single with
        {
            DiskSet = disks == 1 ? null : new DiskSetOptions(folders, Parity: null),
            S3 = single.S3! with { Listen = new ListenAddress("127.0.0.1", 0) },
            SegmentBytes = DevLayout.SegmentBytesMin,
            MetadataStore = single.MetadataStore with { Shards = 2 },
        });
    }
}
