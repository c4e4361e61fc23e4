using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Support;
using Ambry.SystemTests.Cluster;

namespace Ambry.SystemTests;

[Collection(ClusterCollection.Name)]
public sealed class LifecycleTests(ClusterFixture cluster)
{
    [Fact]
    public async Task A_rule_is_tried_then_applied_and_reported_through_a_gateway()
    {
        string bucket = await cluster.NewBucketAsync();
        foreach (string key in (string[])["kept", "old/a", "old/b"])
        {
            await cluster.S3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = "hello" });
        }

        string admin = (await cluster.NodesAsync()).Single(node => node.Is("gateway")).Admin;
        Task<string> ControlAsync(params string[] verb) =>
            ClusterFixture.ControlAsync(["lifecycle", .. verb, "--bucket", bucket, "--admin", admin]);
        async Task<int?> CountAsync() => (await cluster.S3.ListObjectsV2Async(new() { BucketName = bucket })).KeyCount;

        await SetRuleAsync(bucket, LifecycleRuleStatus.Disabled);
        (await ControlAsync("dry-run", "--disabled")).ShouldContain("rule 'old': objects: 2, 10 bytes, first 'old/a'");
        (await CountAsync()).ShouldBe(3);

        await SetRuleAsync(bucket, LifecycleRuleStatus.Enabled);
        var limit = Poll.Limit;
        await Poll.UntilAsync(async () => await CountAsync() == 1, limit, "two objects expire");
        await Poll.UntilAsync(
            async () =>
                (await ControlAsync("report")).Contains("rule 'old'  objects: 2"), limit, "the report has them");
    }

    private Task SetRuleAsync(string bucket, LifecycleRuleStatus status)
    {
        var rule = new LifecycleRule
        {
            Id = "old",
            Status = status,
            Filter = new() { LifecycleFilterPredicate = new LifecyclePrefixPredicate { Prefix = "old/" } },
            Expiration = new() { Date = new DateTime(2020, 1, 1, 0, 0, 0, DateTimeKind.Utc) },
        };
        return cluster.S3.PutLifecycleConfigurationAsync(bucket, new LifecycleConfiguration { Rules = [rule] });
    }
}
