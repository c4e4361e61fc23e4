using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class PutBucketTaggingTests : GatewayTest
{
    [Fact]
    public async Task Tags_take_the_place_of_all_old_ones()
    {
        (await PutAsync(("team", "storage"), ("cost centre", "42"))).Status.ShouldBe(204);
        (await PutAsync(("stage", ""))).Status.ShouldBe(204);
        var answer = await World.QueryAsync("/bucket", ("tagging", ""));
        answer.Values("Key").ShouldBe(["stage"]);
        answer.Values("Value").ShouldBe([""]);
    }

    [Fact]
    public async Task An_empty_set_is_none()
    {
        await PutAsync(("team", "storage"));
        (await PutAsync()).Status.ShouldBe(204);
        (await World.QueryAsync("/bucket", ("tagging", ""))).Code.ShouldBe("NoSuchTagSet");
    }

    [Fact]
    public async Task Fifty_are_the_most()
    {
        var tags = Enumerable.Range(0, 51).Select(i => ($"key-{i}", "value")).ToArray();
        (await PutAsync(tags[..50])).Status.ShouldBe(204);
        var answer = await PutAsync(tags);
        answer.Code.ShouldBe("BadRequest");
        answer.Value("Message").ShouldBe("Bucket tag count cannot be greater than 50");
        (await World.QueryAsync("/bucket", ("tagging", ""))).Values("Key").Count.ShouldBe(50);
    }

    [Fact]
    public async Task The_names_of_the_system_are_not_for_users()
    {
        var answer = await PutAsync(("aws:owner", "me"));
        answer.Code.ShouldBe("InvalidTag");
        answer.Value("Message").ShouldBe("System tags cannot be added/updated by requester");
        answer.Value("TagKey").ShouldBe("aws:owner");
    }

    [Theory]
    [InlineData("<Tagging><TagSet><Tag><Key>a</Key></Tag></TagSet></Tagging>")]
    [InlineData("<Tagging><TagSet><Tag><Value>a</Value></Tag></TagSet></Tagging>")]
    [InlineData("<Tagging><Tag><Key>a</Key><Value>b</Value></Tag></Tagging>")]
    [InlineData("<Tags><TagSet></TagSet></Tags>")]
    public async Task Half_a_tag_is_malformed(string document) =>
        (await World.PutDocumentAsync("/bucket", "tagging", document)).Code.ShouldBe("MalformedXML");

    [Theory]
    [InlineData("/bucket", 204)]
    [InlineData("/bucket/key", 200)]
    public async Task A_document_without_a_tag_set_removes_the_tags(string path, int status)
    {
        await World.PutAsync("/bucket/key", "content");
        await World.PutDocumentAsync(path, "tagging", TagDocuments.Write(("a", "b")));

        (await World.PutDocumentAsync(path, "tagging", "<Tagging/>")).Status.ShouldBe(status);

        (await World.QueryAsync(path, ("tagging", ""))).Values("Tag").ShouldBeEmpty();
    }

    [Fact]
    public async Task A_bucket_that_is_not_there_gets_none() =>
        (await World.PutDocumentAsync("/nowhere", "tagging", "<Tagging></Tagging>")).Code.ShouldBe("NoSuchBucket");

    private Task<Answer> PutAsync(params (string Key, string Value)[] tags) =>
        World.PutDocumentAsync("/bucket", "tagging", TagDocuments.Write(tags));
}
