using Ambry.Metadata;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Minio;

public sealed class ListedDetailsTests : ExtensionTest
{
    private const string Objects = "GET /bucket?list-type=2&metadata=true";
    private const string Versions = "GET /bucket?versions&metadata=true";
    private const string PutKept = "PUT /bucket/kept|x-amz-tagging: keep=a%20b|x-amz-meta-job-id: 33";

    [Theory]
    [InlineData(Objects, 1)]
    [InlineData(Objects, 1500)]
    [InlineData(Versions, 1500)]
    public async Task An_entry_has_its_tags_and_metadata(string listing, int padding)
    {
        await ExpectAsync("200", Owner, $"{PutKept}|x-amz-meta-a&b: {new string('<', padding)}");
        var page = await ExpectAsync("200", Owner, listing);
        page.Values("UserTags").ShouldBe(["keep=a%20b"]);
        page.Value("X-Amz-Meta-Job-Id").ShouldBe("33");
        page.Values("content-type").Count.ShouldBe(2);
        (await SendAsync(Owner, listing.Replace("true", "false"))).Text.ShouldNotContain("<User");
    }

    [Theory]
    [InlineData("PutObject", "200 0 0")]
    [InlineData("GetObject", "200 1 0")]
    [InlineData("GetObjectTagging", "200 0 1")]
    [InlineData("GetObject DeleteObject", "403 0 0")]
    [InlineData("GetObjectTagging DeleteObject", "403 0 0")]
    [InlineData("GetObject GetObjectTagging DeleteObject", "200 1 1")]
    public async Task Details_are_withheld_only_from_a_caller_who_cannot_delete(string rights, string expected)
    {
        await ExpectAsync("200", Owner, PutKept);
        Attach(Ann, Allow("ListBucket*", "bucket"), Allow(rights, "bucket/kept"), Allow("DeleteObject", "bucket/x"));
        foreach (var page in new[] { await SendAsync(Ann, Objects), await SendAsync(Ann, Versions) })
        {
            $"{page.Status} {page.Values("UserMetadata").Count} {page.Values("UserTags").Count}".ShouldBe(expected);
        }
    }

    [Theory]
    [InlineData("nothing", "DeleteObject", "403 403")]
    [InlineData("undo", "DeleteObject*", "200 200")]
    [InlineData("undo without retention", "DeleteObject", "403 403")]
    [InlineData("versioning", "DeleteObject", "200 200")]
    [InlineData("versioning", "DeleteObject*", "200 403")]
    public async Task A_listing_fails_only_where_a_deletion_is_final(string protection, string right, string expected)
    {
        var retention = TimeSpan.FromDays(protection == "undo" ? 7 : 0);
        bool hasUndo = protection.StartsWith("undo", StringComparison.Ordinal);
        await ((ShardedMetadataStore)Shards).Trash.ConfigureAsync(hasUndo, retention, null, default);
        await (protection == "versioning" ? SetVersioningAsync() : Task.CompletedTask);
        await ExpectAsync("200", Owner, PutKept);
        Attach(Ann, Allow("ListBucket*", "bucket"), Allow($"GetObject {right}", "bucket/*"));

        var (objects, versions) = (await SendAsync(Ann, Objects), await SendAsync(Ann, Versions));

        $"{objects.Status} {versions.Status}".ShouldBe(expected);
        objects.Text.ShouldNotContain("keep");
        World.Gateway.Withheld.Refusals.Select(one => one.Action)
            .ShouldBe(versions.Status == 403 ? ["s3:GetObjectTagging"] : []);
    }

    [Theory]
    [InlineData("'s3:prefix':'k'", null)]
    [InlineData("'s3:ExistingObjectTag/keep':'a b'", "33")]
    public async Task Conditions_decide_as_they_do_for_a_read(string condition, string? shown)
    {
        await ExpectAsync("200", Owner, PutKept);
        Attach(Ann, Allow("ListBucket", "bucket"), Allow("Get*", "bucket/*", when: $"'StringEquals':{{{condition}}}"));
        (await ExpectAsync("200", Ann, Objects + "&prefix=k")).Value("X-Amz-Meta-Job-Id").ShouldBe(shown);
    }

    [Theory]
    [InlineData(Objects, "NextContinuationToken", "continuation-token")]
    [InlineData(Versions, "NextKeyMarker", "key-marker")]
    public async Task A_page_of_large_entries_ends_early_and_loses_none(string listing, string next, string marker)
    {
        string[] keys = [.. Enumerable.Range(10, 30).Select(number => $"{number}"), "x"];
        foreach (string key in keys)
        {
            await ExpectAsync("200", Owner, $"PUT /bucket/{key}|Cache-Control: {new string('c', 12_000)}");
        }

        var first = await SendAsync(Owner, listing);
        var second = await SendAsync(Owner, $"{listing}&{marker}={first.Value(next).ShouldNotBeNull()}");
        first.Values("Key").Concat(second.Values("Key")).ShouldBe(keys);
    }
}
