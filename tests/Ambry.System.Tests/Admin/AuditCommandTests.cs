using System.Text;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Admin.Api;
using Ambry.Admin.Audit;
using Ambry.ClusterMap;
using Ambry.Integration.Tests.Support;
using Ambry.Protocol;
using Ambry.Store;
using Ambry.SystemTests.Support;

namespace Ambry.SystemTests.Admin;

/// <summary>`ambryctl audit` against one process, and the answers of peers that cannot take part.</summary>
[Trait("Form", "Long")]
public sealed class AuditCommandTests
{
    private const string Bucket = "audited";
    private const string Key = "a b/ü+&";

    private static readonly string[] OfKey = ["--bucket", Bucket, "--key", Key];

    [Fact]
    public async Task A_single_disk_shows_all_blobs_of_a_version_and_their_scrub()
    {
        await using var ambry = new AmbryProcess();
        await ambry.StartAsync("--scrub-rate", "0");
        var audit = new AuditClient("--admin", ambry.AdminEndpoint);
        using AmazonS3Client s3 = Connect(ambry);
        await s3.PutBucketAsync(Bucket);
        await s3.PutBucketVersioningAsync(
            new() { BucketName = Bucket, VersioningConfig = new() { Status = "Enabled" } });
        string[] first = [.. OfKey, "--version-id", await UploadAsync(s3)];
        await s3.PutObjectAsync(new() { BucketName = Bucket, Key = Key, ContentBody = "" });

        (await audit.RunAsync().ShouldExitAsync(0)).ShouldContain("Every blob older than 5 s is on all its replicas.");
        (await audit.RunAsync(OfKey).ShouldExitAsync(0)).ShouldMatch("disk0 +1 of 1 +never");
        CopiesReport cut = await audit.UntilCompleteAsync([.. first, "--max", "2"]);
        (cut.Blobs, cut.Disks.Single().Present, cut.Copies.Count, cut.HasMore).ShouldBe((5, 5, 2, true));

        await s3.DeleteObjectAsync(Bucket, Key);
        (await audit.RunAsync(OfKey).ShouldExitAsync(1)).ShouldContain("delete marker");
        (await audit.RunAsync([.. OfKey, "--version-id", "x"]).ShouldExitAsync(1)).ShouldContain("no such version");
        (await audit.RunAsync("--bucket", Bucket, "--key", "x").ShouldExitAsync(1)).ShouldContain("no such object");
        (await audit.RunAsync("--blob", "x").ShouldExitAsync(1)).ShouldContain("blob id");
        (await audit.RunAsync("--max", "0").ShouldExitAsync(1)).ShouldContain("max has to be");
        (await audit.RunAsync("--older-than", "x").ShouldExitAsync(1)).ShouldContain("duration");
        await audit.RunAsync("--bucket", Bucket).ShouldExitAsync(2);

        await ambry.TerminateAsync();
        DateTimeOffset stoppedAt = DateTimeOffset.UtcNow;
        await ambry.StartAsync("--scrub-rate", "1GiB");
        await audit.UntilAsync<CopiesReport>(report => report.Disks.Single().VerifiedAt > stoppedAt, first);
    }

    [Fact]
    public async Task A_disk_set_shows_fragments_by_folder_and_reports_a_lost_disk()
    {
        await using var ambry = new AmbryProcess();
        string[] folders = [.. Enumerable.Range(1, 4).Select(number => $"{ambry.DataFolder}/d{number}")];
        ambry.CommandLine = ["server", .. folders, "--address", $"127.0.0.1:{ambry.Port}"];
        ambry.Variables["AMBRY_ADMIN"] = $"127.0.0.1:{ambry.AdminPort}";
        ambry.Variables["MINIO_BROWSER"] = "off";
        ambry.Variables["MINIO_ROOT_USER"] = AmbryProcess.AccessKey;
        ambry.Variables["MINIO_ROOT_PASSWORD"] = AmbryProcess.SecretKey;
        await ambry.StartAsync();
        string token = (await File.ReadAllTextAsync($"{folders[0]}/admin-token")).Trim();
        var audit = new AuditClient("--admin", ambry.AdminEndpoint, $"--token={token}");
        await audit.UntilAsync(report => report.Verdict == "complete");
        using AmazonS3Client s3 = Connect(ambry);
        await s3.PutBucketAsync(Bucket);
        await s3.PutObjectAsync(new() { BucketName = Bucket, Key = Key, ContentBody = new string('x', 1 << 19) });

        CopiesReport copies = await audit.UntilCompleteAsync(OfKey);
        copies.Copies.Select(copy => copy.Fragment).ShouldBe([0, 1, 2, 3], ignoreOrder: true);
        copies.Disks.Select(disk => Path.GetDirectoryName(disk.Disk)).ShouldBe(folders, ignoreOrder: true);

        DiskCopies lost = copies.Disks[^1];
        Directory.Move(Path.GetDirectoryName(lost.Disk)!, $"{ambry.DataFolder}/lost");
        await audit.UntilAsync(
            r => r.Verdict == "unknown" && r.Unchecked.Contains($"{lost.Node} has no disk in service."));
    }

    [Theory]
    [InlineData(PeerError.BadRequest, "runs a release without the audit")]
    [InlineData(PeerError.None, "sent no valid answer")]
    public async Task A_peer_without_a_usable_answer_makes_the_verdict_unknown(PeerError error, string cause)
    {
        var audit = new ClusterAudit(() => [], (_, _, _) => new(new PeerReport(error)), TimeProvider.System);
        const HardwareState up = HardwareState.Available;
        var node = new DataNodeLayout("localhost", 1, "", up, [new("/d", 1L << 34, up)]);
        var replica = new ReplicaEntry("localhost", 1, "/d", ReplicaState.Standby);
        var layout = new ClusterLayout(
            new HardwareLayout("c", 1, [new("d", 1, [node])]),
            new PartitionLayout("c", 1, [new(0, "default", PartitionState.ReadWrite, 32L << 20, [replica])]));
        var id = new BlobId(new(1), 1, 1, new(0), BlobKind.Simple, Guid.Empty);

        AuditReport report = await audit.RunAsync(new ClusterView(layout, new(1)), TimeSpan.Zero, 1, default);

        (report.Verdict, report.Unchecked.Single()).ShouldBe(("unknown", $"localhost:1 {cause}."));
        (await audit.FindCopiesAsync(new("localhost", 1), [id], default)).ShouldBe([new(CopyState.Unknown)]);
    }

    [Theory]
    [InlineData("""{"node":"a:1"}""", PeerError.DiskUnavailable)]
    [InlineData("""{"node":"a:1","blobs":[null]}""", PeerError.BadRequest)]
    [InlineData("""{"node":"a:1","olderThanMillis":9000000000000000000}""", PeerError.BadRequest)]
    [InlineData("{", PeerError.BadRequest)]
    public async Task A_request_of_a_peer_is_checked(string json, PeerError expected)
    {
        var audit = new ClusterAudit(() => [], null, TimeProvider.System);

        (await audit.AnswerPeerAsync(Encoding.UTF8.GetBytes(json), default)).Error.ShouldBe(expected);
    }

    private static AmazonS3Client Connect(AmbryProcess ambry) => new(
        AmbryProcess.AccessKey,
        AmbryProcess.SecretKey,
        new AmazonS3Config
        {
            ServiceURL = ambry.Endpoint,
            AuthenticationRegion = AmbryProcess.Region,
            ForcePathStyle = true,
        });

    /// <summary>Five blobs: a composite of two parts, of which the first is a composite of two chunks.</summary>
    private static async Task<string> UploadAsync(AmazonS3Client s3)
    {
        string upload = (await s3.InitiateMultipartUploadAsync(Bucket, Key)).UploadId;
        var parts = new List<PartETag>();
        foreach (int size in (int[])[5 << 20, 1])
        {
            parts.Add(new PartETag(await s3.UploadPartAsync(new()
            {
                BucketName = Bucket,
                Key = Key,
                UploadId = upload,
                PartNumber = parts.Count + 1,
                InputStream = new MemoryStream(new byte[size]),
            })));
        }

        return (await s3.CompleteMultipartUploadAsync(
            new() { BucketName = Bucket, Key = Key, UploadId = upload, PartETags = parts })).VersionId;
    }
}
