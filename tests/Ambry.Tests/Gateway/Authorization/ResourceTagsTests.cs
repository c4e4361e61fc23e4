using Ambry.Objects;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Authorization;

public sealed class ResourceTagsTests : AccessTest
{
    private const string Path = "/v20180820/tags/arn:aws:s3:::bucket";
    private const string Account = "|x-amz-account-id: " + OwnerNumber;

    [Fact]
    public async Task A_change_keeps_the_tags_that_it_does_not_name()
    {
        (await ExpectAsync("200", Owner, $"GET {Path}{Account}")).Values("Key").ShouldBeEmpty();
        await Task.WhenAll("abcd".Select(key => TagAsync("204", Owner, $"{key}", "old")));
        await TagAsync("204", Owner, "a", "new");
        await TagAsync("400 InvalidTag", Owner, "aws:own", "");
        await ExpectAsync("204", Owner, $"DELETE {Path}?tagKeys=b&tagKeys=c&tagKeys=none{Account}");

        foreach (string request in (string[])[$"GET {Path}{Account}", "GET /bucket?tagging"])
        {
            var answer = await ExpectAsync("200", Owner, request);
            answer.Values("Key").Zip(answer.Values("Value")).ShouldBe([("d", "old"), ("a", "new")]);
        }
    }

    [Fact]
    public async Task A_change_does_not_run_beside_that_of_another_gateway()
    {
        var bucket = (await World.Store.Objects.FindBucketAsync("bucket", default)).Value!;
        var other = World.LeaseOf($"mapping/tags/{bucket.Id.Value}/lease");

        (await other.RunAsync(_ => new(TagAsync("503 SlowDown", Owner, "a", "1")), default))
            .ShouldBe(LeaseOutcome.Done);

        await TagAsync("204", Owner, "b", "2");
        (await ExpectAsync("200", Owner, $"GET {Path}{Account}")).Values("Key").ShouldBe(["b"]);
    }

    [Fact]
    public async Task A_condition_sees_the_keys_that_are_added_or_removed()
    {
        const string OnlyTeam = "'ForAllValues:StringEquals':{'aws:TagKeys':'team'}";
        Attach(Ann, Allow("TagResource UntagResource", "bucket", when: OnlyTeam));

        await TagAsync("204", Ann, "team", "a");
        await TagAsync(Denied, Ann, "cost", "a");
        await ExpectAsync(Denied, Ann, $"DELETE {Path}?tagKeys=team&tagKeys=cost{Account}");
        await ExpectAsync("204", Ann, $"DELETE {Path}?tagKeys=team{Account}");
    }

    private Task TagAsync(string expected, string caller, string key, string value) => ExpectAsync(
        expected,
        caller,
        $"POST {Path}{Account}",
        $"<TagResourceRequest><Tags><Tag><Key>{key}</Key><Value>{value}</Value></Tag></Tags></TagResourceRequest>");
}
