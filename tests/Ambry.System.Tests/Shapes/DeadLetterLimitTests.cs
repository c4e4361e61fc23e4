using Amazon.S3;
using Ambry.Integration.Tests.Feed;
using Ambry.Integration.Tests.Support;

namespace Ambry.SystemTests.Shapes;

public sealed class DeadLetterLimitTests
{
    private const string Bucket = ShapedStore.Bucket;
    private const string Letters = "ambry-dead-letters";
    private const int Limit = 128;

    [Fact]
    public async Task At_the_limit_a_rejected_event_waits_in_the_feed_and_others_arrive()
    {
        await using EventReceiver hook = await EventReceiver.StartAsync();
        await using var store = new ShapedStore(Shape.OneDisk) { Flags = ["--feed-bytes-max=1MiB"] };
        await store.StartAsync();
        using AmazonS3Client s3 = ShapedStore.Connect(store.Machines[0]);
        await Task.WhenAll(s3.PutBucketAsync(Bucket), s3.PutBucketAsync(Letters));
        await Task.WhenAll(Enumerable.Range(1, Limit - 1).Select(number => PutAsync(Letters, $"hook/old/{number}")));
        await store.ControlAsync("target", "add", "hook", "webhook", $"endpoint={hook.Url}").ShouldExitAsync(0);
        await s3.PutBucketNotificationAsync(new()
        {
            BucketName = Bucket,
            QueueConfigurations = [new() { Queue = "arn:minio:sqs::hook:webhook", Events = ["s3:ObjectCreated:*"] }],
        });
        hook.Status = body => body.Contains("rejected-") ? 400 : 200;
        await PutAsync(Bucket, "rejected-1");
        await store.UntilAsync(async () => await CountAsync() == Limit, "the last letter is not written");

        await PutAsync(Bucket, "rejected-2");
        await store.UntilAsync(async () => (await ListItemsAsync()).Contains("rejected-2"), "it is not listed");
        await PutAsync(Bucket, "good");
        await hook.WaitAsync(_ => hook.Records.Count == 1);

        (await CountAsync()).ShouldBe(Limit);
        await store.UntilAsync(
            async () => (await ListItemsAsync()).Contains($"limit of {Limit} dead letters"), "the limit is not named");
        await s3.DeleteObjectAsync(Letters, "hook/old/1");
        await store.UntilAsync(async () => await CountAsync() == Limit, "the waiting event gets no letter");
        hook.Status = _ => 200;
        await store.ControlAsync("target", "retry", "hook");
        await hook.WaitAsync(_ => hook.Events.Distinct().Count() == 3);

        Task PutAsync(string bucket, string key) =>
            s3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = "{}" });

        async Task<int> CountAsync() => (await s3.ListObjectsV2Async(new() { BucketName = Letters })).S3Objects.Count;

        async Task<string> ListItemsAsync() => (await store.ControlAsync("target", "items", "hook")).Output;
    }
}
