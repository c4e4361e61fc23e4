using Amazon.S3;
using Ambry.S3.Embedded;

namespace Ambry.Integration.Tests.Embedded;

public sealed class StoreChangeTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ambry-changes-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_cursor_continues_after_a_restart_and_the_enumeration_ends_with_the_server()
    {
        var options = new AmbryServerOptions { Buckets = { "media" }, DataFolder = _folder };
        StoreChange added;
        await using (var first = await AmbryServer.StartAsync(options))
        {
            string start = await first.GetChangeCursorAsync();
            using var s3 = new AmazonS3Client(
                first.AccessKey,
                first.SecretKey,
                new AmazonS3Config { ServiceURL = first.ServiceUrl, ForcePathStyle = true });
            await s3.PutObjectAsync(new() { BucketName = "media", Key = "a", ContentBody = "abc" });
            await s3.DeleteObjectAsync("media", "a");
            added = await first.ReadChangesAsync(start).FirstAsync();
        }

        await using var second = await AmbryServer.StartAsync(options);
        await using var rest = second.ReadChangesAsync(added.Cursor).GetAsyncEnumerator();

        (added.Kind, added.Bucket, added.Key, added.Size).ShouldBe((ChangeKind.Added, "media", "a", 3));
        (await rest.MoveNextAsync()).ShouldBeTrue();
        (rest.Current.Kind, rest.Current.Key).ShouldBe((ChangeKind.Removed, "a"));
        ValueTask<bool> waiting = rest.MoveNextAsync();
        await second.DisposeAsync();
        (await waiting).ShouldBeFalse();

        await using var other = await AmbryServer.StartAsync();
        await Should.ThrowAsync<ChangeCursorException>(
            () => other.ReadChangesAsync(added.Cursor).FirstAsync().AsTask());
    }
}
