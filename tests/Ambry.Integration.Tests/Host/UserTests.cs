using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Control;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Host;

/// <summary>An operator makes users with `ambryctl`, and they use the AWS SDK.</summary>
public sealed class UserTests(AmbryFixture fixture) : SharedStoreTest(fixture)
{
    [Fact]
    public async Task A_user_has_its_own_buckets_from_the_first_moment_until_root_inherits_them()
    {
        string id = $"{Bucket}-ann";
        await ControlAsync(
            "user", "add", "--id", id, "--name", "Ann", "--email", "ann@example.com", "--access-key", $"{id}-key",
            "--secret-key", "the-secret-of-ann", "--account-id", "111122223333");
        using AmazonS3Client ann = Connect($"{id}-key", "the-secret-of-ann");
        await WaitAsync(() => ann.ListBucketsAsync());

        string theirs = $"{Bucket}-theirs";
        await ann.PutBucketAsync(theirs);
        await ann.PutObjectAsync(new PutObjectRequest
        {
            BucketName = theirs,
            Key = "key",
            ContentBody = "content",
            ExpectedBucketOwner = "111122223333",
        });
        (await ann.ListBucketsAsync()).Buckets.Select(bucket => bucket.BucketName).ShouldBe([theirs]);
        (await Fixture.S3.ListBucketsAsync()).Buckets.Select(bucket => bucket.BucketName).ShouldNotContain(theirs);
        GetBucketAclResponse list = await ann.GetBucketAclAsync(new GetBucketAclRequest { BucketName = theirs });
        list.Owner.Id.ShouldBe(id);
        list.Grants.ShouldHaveSingleItem().Grantee.CanonicalUser.ShouldBe(id);

        await ShouldBeAsync(() => ann.GetObjectAsync(Bucket, "key"), HttpStatusCode.Forbidden, "AccessDenied");
        await ShouldBeAsync(() => ann.PutBucketAsync(Bucket), HttpStatusCode.Conflict, "BucketAlreadyExists");
        await ShouldBeAsync(
            () => ann.CopyObjectAsync(Bucket, "key", theirs, "copy"), HttpStatusCode.Forbidden, "AccessDenied");

        (await ControlAsync(1, "user", "remove", id)).ShouldContain($"owns 1 bucket(s) ({theirs})");
        await ControlAsync("user", "remove", id, "--buckets-to", "root");
        (await Fixture.S3.ListBucketsAsync()).Buckets.Select(bucket => bucket.BucketName).ShouldContain(theirs);
        await WaitAsync(() => ShouldBeAsync(
            () => ann.ListBucketsAsync(), HttpStatusCode.Forbidden, "InvalidAccessKeyId"));
    }

    private static async Task ShouldBeAsync(Func<Task> request, HttpStatusCode status, string code)
    {
        AmazonS3Exception refused = await Should.ThrowAsync<AmazonS3Exception>(request);
        refused.StatusCode.ShouldBe(status);
        refused.ErrorCode.ShouldBe(code);
    }

    /// <summary>Asks again until it holds: a change takes a moment to travel.</summary>
    private static async Task WaitAsync(Func<Task> holds)
    {
        long began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                await holds();
                return;
            }
            catch (Exception fault) when (
                fault is AmazonServiceException or ShouldAssertException
                && TimeProvider.System.GetElapsedTime(began) < Poll.Limit)
            {
                await Task.Yield();
            }
        }
    }

    private Task<string> ControlAsync(params string[] words) => ControlAsync(0, words);

    private async Task<string> ControlAsync(int exitCode, params string[] words)
    {
        using var said = new StringWriter();
        var streams = new ControlStreams(said, said, ErrorIsTerminal: false, TimeProvider.System);
        string[] all = [.. words, "--admin", Fixture.Ambry.AdminEndpoint];
        (await ControlLine.RunAsync(all, streams, default)).ShouldBe(exitCode, said.ToString());
        return said.ToString();
    }

    private AmazonS3Client Connect(string accessKey, string secretKey) => new(
        new BasicAWSCredentials(accessKey, secretKey),
        new AmazonS3Config
        {
            ServiceURL = Fixture.Ambry.Endpoint,
            AuthenticationRegion = AmbryProcess.Region,
            ForcePathStyle = true,
            UseHttp = true,
            MaxErrorRetry = 0,
        });
}
