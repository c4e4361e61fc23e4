using Amazon.S3;
using Ambry.Configuration;
using Ambry.Host.Dev;
using Ambry.Integration.Tests.Support;
using Ambry.Node.Forks;

namespace Ambry.Integration.Tests.Sites;

/// <summary>A copy of a site's folder beside the running site.</summary>
public sealed class SiteCopyTests(SitePair pair) : IClassFixture<SitePair>
{
    [Fact]
    public async Task A_copy_of_a_running_site_is_refused_and_its_fork_works_alone()
    {
        await using var copy = new SiteServer();
        await pair.Secondary.StopAsync();
        await FolderCopies.CopyAsync(pair.Secondary.PathOf("disk1"), copy.PathOf("disk1"));
        await pair.Secondary.StartAsync();

        (await Record.ExceptionAsync(() => copy.StartAsync())).ShouldNotBeNull().Message
            .ShouldContain($"a copy of the site that runs at {pair.Secondary.Address}");

        using (var run = new ForkRun(DevDefaults.For(copy.PathOf("disk1"), _ => { }), new Dictionary<string, string>()))
        {
            await run.PrepareAsync(default);
            await run.CommitAsync();
        }

        await copy.StartAsync();
        using AmazonS3Client fork = copy.Connect(), primary = pair.Primary.Connect(), site = pair.Secondary.Connect();
        await fork.DeleteBucketAsync(SitePair.Bucket);
        await fork.PutBucketAsync("rehearsed");
        await site.PutObjectAsync(new() { BucketName = SitePair.Bucket, Key = "real", ContentBody = "text" });

        await SiteServer.UntilAsync(
            async () => (await primary.ListObjectsV2Async(new() { BucketName = SitePair.Bucket })).KeyCount == 1,
            "the primary does not follow the original");
        (await primary.ListBucketsAsync()).Buckets.ShouldHaveSingleItem().BucketName.ShouldBe(SitePair.Bucket);
        (await Should.ThrowAsync<IOException>(() => copy.Site.Joins.InviteAsync("north", "west", default).AsTask()))
            .Message.ShouldBe(StoreFork.Refusal);
    }
}
