using System.Text;
using Ambry.Objects;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>Two owners on one gateway: the root owner, who made "bucket", and a stranger, who made "theirs".</summary>
public sealed class AuthorizationTests : GatewayTest
{
    private const string ExpectedOwner = "x-amz-expected-bucket-owner";
    private const string ExpectedSourceOwner = "x-amz-source-expected-bucket-owner";

    [Fact]
    public async Task Each_owner_lists_its_own_buckets_under_its_own_name()
    {
        var mine = await World.GetAsync("/");
        mine.Values("Name").ShouldBe(["bucket"]);
        mine.Value("DisplayName").ShouldBe("root");
        var theirs = await AskStrangerAsync("GET", "/");
        theirs.Values("Name").ShouldBe(["theirs"]);
        theirs.Value("ID").ShouldBe("stranger");
        theirs.Value("DisplayName").ShouldBe("Stranger");
    }

    [Fact]
    public async Task An_owner_does_everything_with_its_own_bucket()
    {
        (await AskStrangerAsync("PUT", "/theirs/key", body: "content")).Status.ShouldBe(200);
        (await AskStrangerAsync("GET", "/theirs/key")).Text.ShouldBe("content");
        (await AskStrangerAsync("DELETE", "/theirs/key")).Status.ShouldBe(204);
        (await AskStrangerAsync("DELETE", "/theirs")).Status.ShouldBe(204);
    }

    [Fact]
    public async Task Another_owners_object_is_denied_whether_it_is_there_or_not()
    {
        await World.PutAsync("/bucket/key", "secret");
        foreach (var path in (string[])["/bucket/key", "/bucket/none", "/bucket"])
        {
            var answer = await AskStrangerAsync("GET", path);
            answer.Status.ShouldBe(403);
            answer.Code.ShouldBe("AccessDenied");
        }

        (await AskStrangerAsync("PUT", "/bucket/key", body: "other")).Status.ShouldBe(403);
        (await World.GetAsync("/bucket/key")).Text.ShouldBe("secret");
    }

    [Fact]
    public async Task The_root_owner_reaches_every_bucket_and_what_it_writes_is_the_buckets_owners()
    {
        (await World.PutAsync("/theirs/key", "content")).Status.ShouldBe(200);
        (await AskStrangerAsync("GET", "/theirs/key")).Text.ShouldBe("content");
        (await AskStrangerAsync("GET", "/theirs")).Value("ID").ShouldBe("stranger");
        var stored = await World.Store.Objects.FindObjectAsync(new ObjectPath("theirs", "key"u8.ToArray()), default);
        stored.Value!.Version.Owner.ShouldBe("stranger");
    }

    [Fact]
    public async Task An_upload_shows_who_began_it_and_whose_it_is()
    {
        var begun = await World.SendAsync("POST", "/theirs/key", [("uploads", "")]);
        var uploads = await AskStrangerAsync("GET", "/theirs", ("uploads", ""));
        var parts = await AskStrangerAsync("GET", "/theirs/key", ("uploadId", begun.Value("UploadId")!));
        foreach (var answer in (Answer[])[uploads, parts])
        {
            answer.Values("DisplayName").ShouldBe(["root", "Stranger"]);
            answer.Values("ID").ShouldBe([World.Options.OwnerId, "stranger"]);
        }
    }

    [Fact]
    public async Task A_name_that_another_owner_has_is_taken_and_ones_own_is_not()
    {
        (await AskStrangerAsync("PUT", "/bucket")).Code.ShouldBe("BucketAlreadyExists");
        (await AskStrangerAsync("PUT", "/theirs")).Status.ShouldBe(200);
    }

    [Theory]
    [InlineData("/bucket/key", 403, "AccessDenied")]
    [InlineData("/none/key", 404, "NoSuchBucket")]
    [InlineData("/theirs/own", 200, null)]
    public async Task A_copy_needs_its_source_too(string source, int status, string? code)
    {
        await World.PutAsync("/bucket/key", "secret");
        await World.PutAsync("/theirs/own", "content");
        var upload = (await AskStrangerAsync("POST", "/theirs/parts", ("uploads", ""))).Value("UploadId")!;
        var copy = await CopyAsync("/theirs/copy", source, []);
        var part = await CopyAsync("/theirs/parts", source, [("uploadId", upload), ("partNumber", "1")]);
        foreach (var answer in (Answer[])[copy, part])
        {
            answer.Status.ShouldBe(status, answer.ToString());
            answer.Code.ShouldBe(code);
        }
    }

    [Theory]
    [InlineData(ExpectedOwner, "111122223333", 200)]
    [InlineData(ExpectedOwner, "stranger", 200)]
    [InlineData(ExpectedOwner, "000000000000", 403)]
    [InlineData(ExpectedOwner, "0000000000000", 400)]
    [InlineData(ExpectedOwner, "somebody", 400)]
    [InlineData(ExpectedSourceOwner, "000000000000", 200)]
    [InlineData(ExpectedSourceOwner, "111122223333", 403)]
    public async Task An_expected_owner_is_compared_with_the_buckets(string header, string owner, int status)
    {
        await World.PutAsync("/bucket/key", "content");
        var answer = await World.SendAsync(
            "PUT", "/theirs/copy", headers: [("x-amz-copy-source", "/bucket/key"), (header, owner)]);
        answer.Status.ShouldBe(status, answer.ToString());
    }

    private protected override async Task PrepareAsync()
    {
        await World.CreateBucketAsync();
        await AskStrangerAsync("PUT", "/theirs");
    }

    private Task<Answer> AskStrangerAsync(string method, string path, params (string Name, string Value)[] query) =>
        World.SendAsync(method, path, query, accessKey: GatewayWorld.StrangerKey);

    private Task<Answer> AskStrangerAsync(string method, string path, string body) =>
        World.SendAsync(method, path, body: Encoding.UTF8.GetBytes(body), accessKey: GatewayWorld.StrangerKey);

    private Task<Answer> CopyAsync(string path, string source, (string Name, string Value)[] query) => World.SendAsync(
        "PUT", path, query, [("x-amz-copy-source", source)], accessKey: GatewayWorld.StrangerKey);
}
